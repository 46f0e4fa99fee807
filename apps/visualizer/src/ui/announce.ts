import { type Signal, signal } from "@preact/signals";

/** The current text of the ARIA live region. */
export const announced: Signal<string> = signal("");

/** The text of the toast, which disappears automatically. */
export const toast: Signal<string> = signal("");

const toastMs = 3000;
const toastMsPerLetter = 50;
let hideTimer: ReturnType<typeof setTimeout> | undefined;

/** Announces a message to screen readers. */
export function announce(text: string): void {
  announced.value = text;
}

/** Shows a message to all users for a few seconds. */
export function showToast(text: string): void {
  announced.value = text;
  toast.value = text;
  clearTimeout(hideTimer);
  hideTimer = setTimeout(() => (toast.value = ""), toastMs + toastMsPerLetter * text.length);
}
