import type { JSX } from "preact";
import { Button } from "../../ui/controls.tsx";
import { text } from "./labels.ts";
import { closeSession, session } from "../session.ts";

/** The user's name, and the button that ends the session. */
export function Account(): JSX.Element | null {
  const current = session.value;
  if (current.kind === "closed") return null;
  const user = current.identity?.user;
  if (user === undefined && current.token === undefined) return null;
  return (
    <>
      {user !== undefined && (
        <p class="bar-user" title={text.signedInAs + user}>
          <span class="visually-hidden">{text.signedInAs}</span>
          {user}
        </p>
      )}
      {/* A page cannot stop the browser from sending its certificate, but a token takes precedence. */}
      <Button label={current.token === undefined ? text.changeUser : text.signOut} onPress={closeSession} />
    </>
  );
}
