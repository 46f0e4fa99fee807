import { showToast } from "./announce.ts";
import { labels } from "./labels.ts";

/** Many programs truncate longer links. */
const linkLengthMax = 8000;

/**
 * Copies the URL with this hash to the clipboard and confirms what it contains, followed by `note`. If copying is
 * blocked, the URL is in the address bar.
 */
export async function copyShareLink(hash: string, content: keyof typeof labels.shared, note = ""): Promise<void> {
  history.replaceState(null, "", hash);
  const { href } = location;
  try {
    await navigator.clipboard.writeText(href);
    showToast((href.length > linkLengthMax ? labels.sharedTooLong(href.length) : labels.shared[content]) + note);
  } catch {
    showToast(labels.sharedInBar + note);
  }
}
