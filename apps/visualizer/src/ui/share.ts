import { tell } from "./announce.ts";
import { words } from "./words.ts";

/** Many programs truncate longer links. */
const lettersMax = 8000;

/**
 * Copies the URL with this hash to the clipboard and shows a confirmation with `note`. If copying is blocked, the URL
 * is in the address bar.
 */
export async function share(hash: string, note = ""): Promise<void> {
  history.replaceState(null, "", hash);
  const { href } = location;
  try {
    await navigator.clipboard.writeText(href);
    tell((href.length > lettersMax ? words.sharedTooLong(href.length) : words.shared(href.length)) + note);
  } catch {
    tell(words.sharedInBar + note);
  }
}
