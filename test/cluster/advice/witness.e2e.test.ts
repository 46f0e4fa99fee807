import { defineScenarios, withWitness } from "./scenarios.ts";

defineScenarios(withWitness);
