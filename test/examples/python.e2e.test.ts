import { testClient } from "./support/client-cases.ts";
import { python } from "./support/programs.ts";
import { testResizing } from "./support/resize-cases.ts";
import { testBackupFiles, testPlainWrites, testRepeatedCalls } from "./support/scripted-cases.ts";
import { testSessionLoads, testSessionRetries } from "./support/session-cases.ts";

testPlainWrites(python);
testRepeatedCalls(python);
testSessionRetries(python);
testSessionLoads(python);
testBackupFiles(python);
testClient(python);
testResizing(python);
