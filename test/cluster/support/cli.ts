export { type CommandOptions, type CommandResult, quorate, runCommand } from "@quorate/harness";
