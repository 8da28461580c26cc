// The runner's verdicts on small scenarios, on a hollow node.

import { expect, test } from 'vitest';
import { readImported } from '../../src/lessons/format/imported.ts';
import { takeScenario } from './take.ts';
import { describeVerdict, notStarted, summarize } from './verdict.ts';

const exec = (line: string) => `\`${line}\`{{exec}}`;
const fold = (title: string, text: string) => `<details><summary>${title}</summary>\n\n${text}\n\n</details>\n\n`;
const task = {
  text:
    fold('Tip', exec('kubectl create configmap a --from-literal=b=TODO')) +
    fold('Solution', exec('kubectl create configmap a --from-literal=b=c')),
  verify: 'test "$(kubectl get configmap a -o jsonpath={.data.b})" = c',
};
const readiness = { text: 'Wait.', verify: 'kubectl get nodes | grep -w Ready' };

/** The first page is the introduction. */
async function take(...contents: Record<string, string>[]) {
  const files: Record<string, string> = {};
  const [intro, ...steps] = contents.map((page, at) => {
    for (const [field, text] of Object.entries(page)) files[`lab/${field}${at}`] = text;
    return { title: `page ${at}`, ...Object.fromEntries(Object.keys(page).map((field) => [field, field + at])) };
  });
  const { lessons } = readImported({ ...files, 'lab/index.json': JSON.stringify({ details: { intro, steps } }) });
  const log: string[] = [];
  const verdict = await takeScenario(lessons[0]!, {
    nodes: 'hollow',
    log: (text) => log.push(text),
    solution: () => undefined,
  });
  return { text: describeVerdict(verdict), log: log.join('\n') };
}

test('a readiness check, handled errors and retries do not prevent a pass', async () => {
  const background = `kubectl delete pod old || true
echo | grep x
for name in missing default; do kubectl get namespace $name; done
curl -s https://get.helm.sh/helm-v3.17.0-linux-amd64.tar.gz 2> /dev/null | tar -xzf -`;
  const { text, log } = await take({ background }, readiness, task);
  expect(text).toBe('passed (1 verified, 1 passed without a solution)');
  expect(log).toMatch(/\$ cat \S+\n\[Drydock\] Helm: /);
});

test.each([
  [
    'hidden failures',
    [{ foreground: 'apt-get install jq &> /dev/null\necho ready' }, task],
    /^set-up commands failed, all checks passed.*\n {2}failed: apt-get install jq .*127\)$/,
  ],
  [
    'a failed foreground script',
    [{ foreground: 'set -e\nkubectl get pod a\necho ready' }, task],
    /^set-up failed\n.*foreground0 exited with code 1/s,
  ],
  ['a failed background script', [{ background: 'exit 3' }], /^set-up failed\n {2}background0 exited with code 3/],
  ['checks that prove nothing', [{ background: ':' }, readiness], /^set-up finished, nothing to verify/],
  ['a wrong solution', [{}, { ...task, text: exec('true') }], /^set-up finished, a step failed\n {2}"page 1"/],
])('reports %s', async (_, pages, expected) => {
  expect((await take(...pages)).text).toMatch(expected);
});

test('the summary counts scenarios that need images apart', () => {
  const passed = { ...notStarted(), setUp: 'finished' as const, verified: 1 };
  expect(
    summarize([
      { name: 'a', verdict: passed, missingImages: [] },
      { name: 'b', verdict: notStarted('no'), missingImages: ['acme/shop'] },
    ]),
  ).toBe(`Scenarios whose images are bundled: 1
  1 passed: a
Scenarios that need an image from the internet: 1
  0 passed: none
  1 set-up failed: b`);
});
