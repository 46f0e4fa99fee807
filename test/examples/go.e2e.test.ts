import { testClient } from "./support/client-cases.ts";
import { go } from "./support/programs.ts";
import { testResizing } from "./support/resize-cases.ts";
import { testBackupFiles, testPlainWrites, testRepeatedCalls } from "./support/scripted-cases.ts";

testPlainWrites(go);
testRepeatedCalls(go);
testBackupFiles(go);
testClient(go);
testResizing(go);
