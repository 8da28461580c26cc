// Works out the effects of one pipeline, with its redirections. None is applied until all are known, so a declined
// pipeline changes nothing.

import { dirname } from '../../../base/files/path.ts';
import { type CommandFiles, type Effect, type FileWrite, type Scope, type Stream, Unsupported } from './context.ts';
import { expandWord } from './expand.ts';
import { findProgram, type Outcome } from './programs.ts';
import type { Command, Step, Word } from './subset.ts';

/** Runs a command substitution, and returns what it prints. */
type Capture = (steps: Step[], scope: Scope) => Record<Stream, string>;

interface Sink {
  write(text: string): void;
  isFile?: boolean;
}

type Sinks = Record<Stream, Sink>;

export class PipelinePlan {
  readonly effects: Effect[] = [];
  private readonly filesRead = new Set<string>();
  private readonly filesWritten = new Set<string>();
  private readonly scope: Scope;
  private readonly lastStatus: number;
  private readonly capture: Capture;

  constructor(scope: Scope, lastStatus: number, capture: Capture) {
    const files: CommandFiles = {
      resolve: (path) => scope.files.resolve(path),
      canWrite: (path) => scope.files.canWrite(path),
      mayWrite: (path) => scope.files.mayWrite(path),
      canMakeDirectory: (path) => scope.files.canMakeDirectory(path),
      mayMatch: (pattern) => scope.files.mayMatch(pattern),
      isKnownDirectory: (path) => scope.files.isKnownDirectory(path),
      read: (path) => {
        this.filesRead.add(path);
        return scope.files.read(path);
      },
    };
    this.scope = { ...scope, files };
    this.lastStatus = lastStatus;
    this.capture = capture;
  }

  run(commands: Command[]): Outcome {
    const isAlone = commands.length === 1;
    const afterOutput: Effect[] = [];
    let outcome: Outcome = { status: 0 };
    let stdin: string | undefined;

    for (const command of commands) {
      const piped: string[] = [];
      const pipe: Sink = { write: (text) => piped.push(text) };
      const [name, ...args] = command.words.flatMap((word) => this.expand(word));
      const sinks = this.redirect(command, command === commands.at(-1) ? this.streamSink('stdout') : pipe);
      // A single command finishes its substitutions before it opens any file.
      if (isAlone) this.filesRead.clear();

      if (name === undefined && command.words.flat().some((part) => 'substitution' in part)) {
        throw new Unsupported('a command substitution in place of a command');
      }
      const program = findProgram(name ?? 'true', this.scope);
      const result = program({
        name,
        args,
        stdin,
        scope: this.scope,
        lastStatus: this.lastStatus,
        print: (stream, text) => sinks[stream].write(text),
        writeFile: (path, text, append) => this.open(path, append, sinks).write(text),
      });
      afterOutput.push(...(result.effects ?? []));
      outcome = result;
      stdin = piped.join('');
    }

    for (const path of this.filesRead) {
      if (this.filesWritten.has(path)) throw new Unsupported(`reading and writing "${path}" at once`);
    }
    // Each command of a longer pipeline runs in a subshell, so a trap ends with it.
    this.effects.push(...afterOutput.filter((effect) => isAlone || !('ignoreTerm' in effect)));
    return outcome;
  }

  private expand(word: Word): string[] {
    return expandWord(word, this.scope, (steps) => {
      const { stdout, stderr } = this.capture(steps, this.scope);
      this.streamSink('stderr').write(stderr);
      return stdout;
    });
  }

  private redirect({ redirects }: Command, stdout: Sink): Sinks {
    const sinks = { stdout, stderr: this.streamSink('stderr') };
    for (const redirect of redirects) {
      if ('copyOf' in redirect) {
        sinks[redirect.stream] = sinks[redirect.copyOf];
        continue;
      }
      const [path, ...extra] = this.expand(redirect.target);
      if (!path || extra.length > 0) throw new Unsupported('an ambiguous redirection');
      sinks[redirect.stream] = this.open(path, redirect.append, sinks, { mayAssume: true });
    }
    return sinks;
  }

  private streamSink(stream: Stream): Sink {
    return {
      write: (text) => {
        if (text !== '') this.effects.push({ write: text, stream });
      },
    };
  }

  /** Opening creates or truncates a file, even if nothing is written. File offsets are not simulated. */
  private open(path: string, append: boolean, sinks: Sinks, { mayAssume = false } = {}): Sink {
    if (path === '/dev/null') return { write() {} };
    if (path === '/dev/stdout' || path === '/dev/stderr') {
      const sink = path === '/dev/stdout' ? sinks.stdout : sinks.stderr;
      if (sink.isFile) throw new Unsupported(`reopening a file as ${path}`);
      return sink;
    }

    const file = this.scope.files.resolve(path);
    if (!this.scope.files.canWrite(file)) {
      if (!mayAssume || !this.scope.files.mayWrite(file)) {
        throw new Unsupported(`writing to "${path}", whose directory may be missing or read-only`);
      }
      this.scope.notice(`assumes that the directory "${dirname(file)}" exists and is writable`);
    }
    if (this.filesWritten.has(file)) throw new Unsupported(`opening "${path}" twice`);
    this.filesWritten.add(file);

    const effect: FileWrite = { file, content: '', append };
    this.effects.push(effect);
    return {
      isFile: true,
      write: (text) => {
        effect.content += text;
      },
    };
  }
}
