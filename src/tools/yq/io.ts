// Declares what yq needs from the shell that runs it.

export interface YqIo {
  stdout(text: string): void;
  stderr(text: string): void;
  /** Prints advice after the command's own output. */
  hint(sentence: string): void;
  stdinIsTty: boolean;
  signal: AbortSignal | undefined;
  environment(): Record<string, string>;
  /** Reads a file, or standard input for "-". Undefined if there is no such file. */
  read(name: string): Promise<Uint8Array | undefined>;
  write(name: string, text: string): Promise<void>;
  /** Resolves with undefined after Ctrl-C. */
  runJq(request: {
    input: string;
    filter: string;
    flags: string[];
  }): Promise<{ stdout: string; stderr: string; exitCode: number } | undefined>;
}
