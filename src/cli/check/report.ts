// Prints the findings and verdicts of `drydock check` as they come, and counts them.

import { join } from 'node:path';
import { pluralize } from '../../base/lib/pluralize.ts';
import { printable } from '../course/problems.ts';
import { type Finding, type Nodes, type Own, type Result, solutionFile } from './job.ts';

const maxOutput = 2000;
const exitCodes = { passed: 0, errors: 2, strictFailure: 3 };
const scriptPath = /(steps|^(ways|wrong)\/.+)\.txt$/;
const optionalLocation = /^(?<location>.*?:\d+: )?/;
const clearLine = '\r\x1b[K';

/** A failed action is quoted, with its output below it. */
function formatFinding({ file, line, problem, isAboutScript, notes }: Finding, { files }: Own): string {
  const output = problem.length > maxOutput ? `...${problem.slice(-maxOutput)}` : problem;
  const lines = [...output.split(/\r?\n/), ...notes];
  if (scriptPath.test(file) && !isAboutScript) {
    const action = files.get(file)?.split('\n')[line - 1]?.trim();
    if (action) lines.unshift(action);
  }
  return lines.join('\n    ');
}

export class Report {
  readonly #counts = { passed: 0, failed: 0, unverified: 0, error: 0, warning: 0, advisory: 0 };
  readonly #printed = new Set<string>();
  readonly #isStrict: boolean;

  /** If `isStrict`, unverified lessons and warnings fail the check. */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  /** On a terminal, shows a line that the next one replaces. */
  progress(text: string): void {
    const { stderr } = process;
    if (!stderr.isTTY) return;
    const width = (stderr.columns || 80) - 1;
    stderr.write(clearLine + printable(text).slice(-width));
  }

  print(text: string): void {
    this.progress('');
    console.log(printable(text.replaceAll('\t', '  ')));
  }

  /** `message` is "file:line: problem". A repeated one is ignored. */
  #add(kind: 'error' | 'warning' | 'advisory', message: string, label: string = kind): void {
    const text = message.replace(optionalLocation, `$<location>${label}: `);
    if (this.#printed.has(text)) return;
    this.#printed.add(text);
    this.#counts[kind]++;
    this.print(text);
  }

  error(message: string): void {
    this.#add('error', message);
  }

  warn(message: string): void {
    this.#add('warning', message);
  }

  /** A warning about the teaching, which `--strict` ignores because the lesson works. */
  advise(message: string): void {
    this.#add('advisory', message, 'warning');
  }

  verdict(name: string, verdict: 'passed' | 'failed' | 'unverified', detail: string): void {
    this.#counts[verdict]++;
    this.print(`${name}: ${verdict} (${detail})`);
  }

  result(name: string, own: Own, nodes: Nodes, { findings, linuxNeed }: Result): void {
    const seen = new Set<string>();
    for (const finding of findings) {
      const place = `${join(name, finding.file)}:${finding.line}`;
      if (seen.has(place + finding.severity)) continue;
      seen.add(place + finding.severity);
      const message = `${place}: ${formatFinding(finding, own)}`;
      if (finding.severity === 'error') this.error(message);
      else this.warn(message);
    }
    const used = nodes === 'linux' ? 'Linux nodes' : 'hollow nodes';
    const detail = linuxNeed ? `${used}, but it needs Linux nodes because ${linuxNeed}` : used;
    const hasTasks = 'template' in own || own.lesson.steps.some(({ tasks }) => tasks.length > 0);
    if (findings.some(({ severity }) => severity === 'error')) this.verdict(name, 'failed', detail);
    else if (hasTasks && !own.files.has(solutionFile))
      this.verdict(name, 'unverified', `it starts on ${used}, but has no ${solutionFile}`);
    else this.verdict(name, linuxNeed ? 'unverified' : 'passed', detail);
  }

  /** Prints the summary, and returns the exit code. */
  finish(): number {
    const { passed, failed, unverified, error, warning, advisory } = this.#counts;
    const ran =
      passed + failed + unverified > 0 ? `${passed} passed, ${failed} failed, ${unverified} unverified; ` : '';
    this.print(`${ran}${pluralize(error, 'error')}, ${pluralize(warning + advisory, 'warning')}`);
    if (error > 0) return exitCodes.errors;
    const failsStrictCheck = this.#isStrict && warning + unverified > 0;
    return failsStrictCheck ? exitCodes.strictFailure : exitCodes.passed;
  }
}
