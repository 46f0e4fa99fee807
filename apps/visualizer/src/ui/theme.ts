import { type Signal, signal } from "@preact/signals";

/** `system` follows the operating system's preference. */
export type Theme = "system" | "light" | "dark";

/** All themes, in the order of the switch. */
export const themes: readonly Theme[] = ["system", "light", "dark"];

const storageKey = "quorate-theme";

/** The theme that is shown. */
export const theme: Signal<Theme> = signal<Theme>("system");

/** Applies a theme, and saves it if the browser allows storage. */
export function applyTheme(next: Theme): void {
  theme.value = next;
  if (next === "system") delete document.documentElement.dataset["theme"];
  else document.documentElement.dataset["theme"] = next;
  try {
    localStorage.setItem(storageKey, next);
  } catch {
    // If storage is blocked, the theme still applies to this visit.
  }
}

/** Applies the saved theme. */
export function restoreTheme(): void {
  let stored: string | null = null;
  try {
    stored = localStorage.getItem(storageKey);
  } catch {
    // Storage is unavailable, so there is no saved theme.
  }
  const known = themes.find((name) => name === stored);
  if (known !== undefined) applyTheme(known);
}
