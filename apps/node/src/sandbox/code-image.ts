/** The result of resolving an import. A failure is kept too, so that a missing optional dependency stays missing. */
export type Resolution =
  | { readonly url: string; readonly format?: string | null | undefined }
  | { readonly message: string; readonly code: string | undefined };

/**
 * The code of a set of machine files and of their dependencies, as JSON. A process loads it without the files, so its
 * URLs are only names. A machine's fingerprint is the hash of the texts that its file reaches.
 */
export interface CodeImage {
  /** The source of each module by URL, one character per byte. */
  readonly texts: Readonly<Record<string, string>>;
  /** The imports, by {@link importKey}. */
  readonly resolutions: Readonly<Record<string, Resolution>>;
  /** The format in which each module was loaded, by URL. */
  readonly formats: Readonly<Record<string, string>>;
  /** The code that runs in place of a source, such as compiled TypeScript, by URL. */
  readonly compiled?: Readonly<Record<string, string>>;
  /** The SHA-256 hash of each native addon, by URL. The system can load an addon only from its file. */
  readonly addons?: Readonly<Record<string, string>>;
}

/** The image of the first load, which reads everything from disk. */
export const emptyImage: CodeImage = { texts: {}, resolutions: {}, formats: {} };

/** Identifies an `import` or a `require`. A URL means the same in every module, wherever quorate is installed. */
export function importKey(parentUrl: string | undefined, specifier: string, isImport: boolean): string {
  return JSON.stringify([specifier.startsWith("file:") ? "" : parentUrl, specifier, isImport]);
}

/** Returns a copy of an image to which {@link extendImage} can add. */
export function copyImage(image: CodeImage): Required<CodeImage> {
  const copy = { texts: {}, resolutions: {}, formats: {}, compiled: {}, addons: {} };
  extendImage(copy, image);
  return copy;
}

/** Adds entries to an image in place. An existing entry never changes. */
export function extendImage(image: Required<CodeImage>, addition: Partial<CodeImage>): void {
  for (const [name, entries] of Object.entries(addition)) {
    const table: Record<string, unknown> = image[name as keyof CodeImage];
    for (const [key, value] of Object.entries(entries)) table[key] ??= value;
  }
}
