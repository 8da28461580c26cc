// What the sections of the add-on benchmark share.

import { poll } from '../../../src/base/lib/testing/poll.ts';
import type {} from '../../../src/ui/app/automation.ts';
import type { BareBrowser } from '../bare-browser.ts';

interface Result {
  name: string;
  unit: string;
  baseline?: number;
  measured: number;
  /** The highest acceptable ratio. */
  aim?: number;
}

export type Section = (page: BareBrowser) => Promise<Result[]>;

/** Runs commands in the page's shell, and returns the output of the last. Throws if one fails. */
export async function run(page: BareBrowser, ...commands: string[]): Promise<string> {
  let output = '';
  for (const command of commands) {
    const { exitCode, stdout, stderr } = await page.evaluate((text) => window.drydock.shell(text), command);
    if (exitCode !== 0) throw new Error(`${command}\n${stdout}${stderr}`);
    output = stdout;
  }
  return output;
}

/** Repeats a command until it succeeds. */
export const until = (page: BareBrowser, command: string, interval = 500) =>
  poll(() => run(page, command), { timeout: 180_000, interval });

export const apply = (page: BareBrowser, manifest: string) => run(page, `kubectl apply -f - <<'EOF'\n${manifest}\nEOF`);

export const runOnNode = (name: string, nodeName: string, image = 'nginx:1.22') =>
  `kubectl run ${name} --image=${image} --overrides='${JSON.stringify({ spec: { nodeName } })}'`;

/** The milliseconds that curl in the pod `client` reports for a request, including DNS and connection setup. */
export async function curlTime(page: BareBrowser, url: string, namespace = 'default'): Promise<number> {
  const command = `kubectl exec -n ${namespace} client -- curl -fsS -o /dev/null -w '%{time_total}' ${url}`;
  return 1000 * Number(await run(page, command));
}

export const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

/** The medians of two measurements, which alternate so that drift affects both. A warm-up round is discarded. */
export async function alternate(rounds: number, baseline: () => Promise<number>, measured: () => Promise<number>) {
  const pairs: [number, number][] = [];
  for (let round = 0; round <= rounds; round++) pairs.push([await baseline(), await measured()]);
  pairs.shift();
  return { baseline: median(pairs.map(([first]) => first)), measured: median(pairs.map(([, second]) => second)) };
}
