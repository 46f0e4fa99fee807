import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Button, SubmitButton } from "../../ui/controls.tsx";
import { newActionSignal } from "../actions.tsx";
import { fetchIdentity } from "../node-api.ts";
import { text } from "./labels.ts";
import { type Rejection, openSession } from "../session.ts";

interface SignInProps {
  readonly base: string;
  readonly rejection: Rejection | undefined;
}

/** Asks for a token, and opens a session once the node has accepted it. */
export function SignIn({ base, rejection }: SignInProps): JSX.Element {
  const [problem, setProblem] = useState(rejection?.wasSignedIn === true ? text.ended(rejection.detail) : undefined);
  const [isBusy, setBusy] = useState(false);
  const demand =
    rejection?.wasSignedIn === false && problem === undefined && !isBusy ? `${rejection.detail}.` : undefined;
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => field.current?.focus(), []);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    setProblem(undefined);
    setProblem(await signIn(base, field.current?.value.trim() ?? ""));
    setBusy(false);
    field.current?.focus();
    field.current?.select();
  };
  return (
    <main class="live">
      <form class="panel live-sign-in" onSubmit={(event) => void submit(event)}>
        <h1>{text.title}</h1>
        <p class="live-sentence">{demand ?? text.intro}</p>
        {!isSecureContext && <p class="live-warn">{text.unencrypted}</p>}
        <label class="field">
          {text.token}
          <input
            ref={field}
            type="password"
            name="token"
            autocomplete="current-password"
            placeholder="quorate_…"
            required
            aria-invalid={problem !== undefined}
          />
        </label>
        {problem !== undefined && (
          <p class="live-bad" role="alert">
            {problem}
          </p>
        )}
        <SubmitButton label={isBusy ? text.checking : text.submit} isBusy={isBusy} />
        {rejection === undefined && <BrowserUser base={base} />}
        <p class="live-note">
          {text.help} <code>{text.command}</code>. {text.kept}
        </p>
      </form>
    </main>
  );
}

/** Opens a session, or resolves with the reason why it cannot. */
async function signIn(base: string, token: string): Promise<string | undefined> {
  // `fetch` would reject other characters with the same error as a failed connection.
  if (!/^[!-~]+$/.test(token)) return text.malformed;
  const response = await fetchIdentity(base, token, newActionSignal()).catch(() => undefined);
  if (response?.kind !== "ok") return text.failed(response?.detail ?? text.noResponse);
  openSession(token);
  return undefined;
}

/** Offers the user that the browser's own credentials identify, such as a client certificate. */
function BrowserUser({ base }: { readonly base: string }): JSX.Element | null {
  const [user, setUser] = useState<string>();
  useEffect(() => {
    fetchIdentity(base, undefined, newActionSignal()).then(
      (response) => setUser(response.kind === "ok" ? response.value.user : undefined),
      () => {},
    );
  }, [base]);
  return user === undefined ? null : <Button label={text.continueAs(user)} onPress={() => openSession(undefined)} />;
}
