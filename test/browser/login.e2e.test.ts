import { connect } from "@quorate/client";
import { startCluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { launchChromium } from "./support/chromium.ts";

it("the console prompts for a token, and shows the cluster even after a slow login", async () => {
  const [browser, cluster] = await Promise.all([launchChromium(), startCluster({ names: ["n1"], flags: [] })]);
  onTestFinished(async () => void (await Promise.all([browser.close(), cluster.close()])));
  const anonymous = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
  await anonymous.auth.change({ addUser: "ada" });
  await anonymous.auth.change({ giveRole: { user: "ada", role: "admin" } });
  const { token = "" } = await anonymous.auth.change({ addToken: "ada" });
  const ada = connect({ endpoints: cluster.endpoints(), token, timeoutMs: hangMs });
  await ada.auth.change({ enabled: true });
  await ada.put("greeting", "hello");
  for (const client of [anonymous, ada]) client.close();

  // The browser raises `authRequired` where it would show its login dialog.
  const page = await browser.newPage({ locale: "en" });
  page.setDefaultTimeout(hangMs);
  const devtools = await page.context().newCDPSession(page);
  const prompts: { readonly requestId: string; readonly scheme: string }[] = [];
  devtools.on("Fetch.authRequired", ({ requestId, authChallenge: { scheme } }) => prompts.push({ requestId, scheme }));
  devtools.on("Fetch.requestPaused", ({ requestId }) => {
    // The page may have been closed meanwhile.
    devtools.send("Fetch.continueRequest", { requestId }).catch(() => undefined);
  });
  await devtools.send("Fetch.enable", { handleAuthRequests: true });
  const answerPrompt = async (password: string): Promise<void> => {
    await eventually(() => expect(prompts.map(({ scheme }) => scheme)).toEqual(["basic"]));
    const authChallengeResponse = { response: "ProvideCredentials", username: "ada", password } as const;
    await devtools.send("Fetch.continueWithAuth", { requestId: prompts.pop()?.requestId ?? "", authChallengeResponse });
  };

  await page.goto(`${cluster.node("n1").info.httpUrl}/ui/`);
  await answerPrompt("a wrong token");
  // The page stops waiting for the node, and shows its opening section behind the dialog.
  await page.getByRole("main").getByRole("heading").first().waitFor();
  await answerPrompt(token);
  await eventually(async () => expect(await page.getByRole("main").innerText()).toContain("kv/greeting"));
  expect(prompts).toEqual([]);
});
