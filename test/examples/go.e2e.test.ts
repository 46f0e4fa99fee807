import { testClient } from "./support/client-cases.ts";
import { go } from "./support/programs.ts";
import { testResizing } from "./support/resize-cases.ts";
import { testBackupFiles, testPlainWrites, testRepeatedCalls } from "./support/scripted-cases.ts";
import { testSessionLoads, testSessionRetries } from "./support/session-cases.ts";

testPlainWrites(go);
testRepeatedCalls(go);
testSessionRetries(go);
testSessionLoads(go);
testBackupFiles(go);
testClient(go);
testResizing(go);
