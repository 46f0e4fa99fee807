/** Thrown by the readers of LevelDB's files. It names the file and the corruption. */
export class FileDamage extends Error {
  override readonly name = "FileDamage";
  readonly file: string;
  readonly detail: string;

  constructor(file: string, detail: string) {
    super(`${file}: ${detail}`);
    this.file = file;
    this.detail = detail;
  }
}

/** Thrown for a valid LevelDB database that is not a quorate store. */
export class ForeignDatabase extends Error {
  override readonly name = "ForeignDatabase";
}
