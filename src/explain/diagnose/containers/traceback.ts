// Reads the stack traces of Python and Node.js.

import type { SourceLine } from '../../../kubernetes/cri/inspection.ts';

/** Such as "KeyError: ", "Error [ERR_CODE]: ", "jinja2.exceptions.TemplateNotFound: " or a bare "AssertionError". */
const exceptionLine = /^(?:[\w.]*(?:Error|Exception)(?: \[\w+\])?|(?:\w+\.)+[A-Z]\w+): |^[A-Z]\w+Error$/;

export const isException = (line: string): boolean => exceptionLine.test(line);

const library = /\/(?:site-packages|dist-packages|node_modules)\/|^\/usr\/(?:local\/)?(?:lib|bin)\/|^<frozen|^node:/;

const nodeFrame = /^at (?:.*\()?(?:file:\/\/)?(?<path>\/[^:]+):(?<number>\d+):\d+/;
/** Node.js prints the place of an error above its source line. For a syntax error, no frame has that place. */
const nodeHeader = /^(?:file:\/\/)?(?<path>\/[^:\s]+):(?<number>\d+)$/;
const nodeHeaderLines = 3;
const pythonFrame = /^File "(?<path>.+)", line (?<number>\d+)/;
/** The timestamped directory that the symbolic links of a ConfigMap volume point to. */
export const volumeDataDirectory = /\/\.\.\d[^/]*/;
const maxNodeFrames = 11;

/** The innermost frame of the application's own code in the trace of an exception. Only Python prints its `text`. */
export function ownFrame(lines: readonly string[], exception: string): SourceLine | undefined {
  const at = lines.lastIndexOf(exception);
  const frames: SourceLine[] = [];
  // Node.js prints the frames after the exception, and Python before it.
  const inTrace = lines.slice(at + 1, at + 1 + maxNodeFrames).map((line) => nodeFrame.exec(line));
  const inHeader = lines.slice(Math.max(0, at - nodeHeaderLines), at).map((line) => nodeHeader.exec(line));
  for (const match of [...inTrace, ...inHeader]) {
    const { path, number } = match?.groups ?? {};
    if (path) frames.push({ path, number: Number(number), text: '' });
  }
  for (let i = at - 1; i >= 0; i--) {
    const line = lines[i]!;
    if (line.startsWith('Traceback ') || isException(line)) break;
    const { path, number } = pythonFrame.exec(line)?.groups ?? {};
    const hasSourceLine = i + 1 < at;
    if (path) frames.push({ path, number: Number(number), text: hasSourceLine ? lines[i + 1]! : '' });
  }
  const frame = frames.find(({ path }) => !library.test(path));
  // Node.js resolves the symbolic links of a ConfigMap volume. Python calls the code of `python -c` "<string>".
  return frame && { ...frame, path: frame.path.replace(volumeDataDirectory, '').replace('<string>', 'its command') };
}

/** Without the text, which may contain a password. */
export const placeIn = ({ path, number }: SourceLine) => ({ path, number });

export const placeOf = ({ path, number }: Omit<SourceLine, 'text'>): string => `line ${number} of ${path}`;

/** A sentence about where the application's own code raised an exception, if its trace shows that. */
export function raisedAt(lines: readonly string[], line: string): string | undefined {
  const frame = isException(line) ? ownFrame(lines, line) : undefined;
  return frame && `The exception comes from ${placeOf(frame)}.`;
}
