import { expect, it } from "vitest";
import { createClientError } from "../cli/fake-cluster.test-support.ts";
import { surveyCluster } from "./survey.ts";

it("surveyCluster rejects with a TLS error in preference to connection errors if no endpoint responds", async () => {
  const tlsMessage = "c ended the connection in its handshake: it wants a certificate from this end";
  const request = (endpoint: string): Promise<never> => {
    const message = endpoint === "c" ? tlsMessage : `${endpoint} accepts no connection`;
    return Promise.reject(createClientError("UNREACHABLE", "not-applied", 14, message));
  };
  await expect(surveyCluster(["a", "b", "c"], request)).rejects.toThrow(tlsMessage);
});
