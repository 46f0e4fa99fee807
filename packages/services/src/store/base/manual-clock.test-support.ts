export { ManualClock } from "@quorate/replica/test-support/manual-clock.test-support";
