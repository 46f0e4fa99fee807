import { python } from "./support/programs.ts";
import { testCrashes } from "./support/resize-cases.ts";

testCrashes(python);
