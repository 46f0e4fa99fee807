import { defineScenarios, threeVoters } from "./scenarios.ts";

defineScenarios(threeVoters);
