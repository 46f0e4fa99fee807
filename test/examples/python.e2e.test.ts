import { testClient } from "./support/client-cases.ts";
import { python } from "./support/programs.ts";
import { testResizing } from "./support/resize-cases.ts";
import { testBackupFiles, testPlainWrites, testRepeatedCalls } from "./support/scripted-cases.ts";

testPlainWrites(python);
testRepeatedCalls(python);
testBackupFiles(python);
testClient(python);
testResizing(python);
