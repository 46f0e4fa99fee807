import { expect, it } from "vitest";
import { clientErrorWithMessage } from "../cli/fake-cluster.test-support.ts";
import { survey } from "./survey.ts";

it("surveyCluster rejects with a TLS error in preference to connection errors if no endpoint responds", async () => {
  const wants = "c ended the connection in its handshake: it wants a certificate from this end";
  const ask = (endpoint: string): Promise<never> => {
    const message = endpoint === "c" ? wants : `${endpoint} accepts no connection`;
    return Promise.reject(clientErrorWithMessage(message, "UNREACHABLE", "not-applied", 14));
  };
  await expect(survey(["a", "b", "c"], ask)).rejects.toThrow(wants);
});
