// The runner's verdicts on small scenarios, on a hollow node.

import { expect, test } from 'vitest';
import { readImported } from '../../../src/lessons/format/imported.ts';
import { takeScenario } from './take.ts';
import { describeVerdict, notStarted, outcomeOf, summarize } from './verdict.ts';

const exec = (line: string) => `\`${line}\`{{exec}}`;
const fold = (title: string, text: string) => `<details><summary>${title}</summary>\n\n${text}\n\n</details>\n\n`;
const task = {
  text:
    fold('Tip', exec('kubectl create configmap a --from-literal=b=TODO')) +
    fold('Solution', exec('kubectl create configmap a --from-literal=b=c')),
  verify: 'test "$(kubectl get configmap a -o jsonpath={.data.b})" = c',
};
const readiness = {
  text: 'Wait.',
  // What Killercoda's machines have.
  verify: `set -e
test "$(sed s/PORT/80/ /etc/killercoda/host)" = http://controlplane:80
test "$(kubectl get storageclass | grep -o '^.* (default)')" = 'local-path (default)'`,
};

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
kubectl get pod old && kubectl delete pod old
kubectl logs old && echo found || echo missing
for name in missing default; do kubectl get namespace $name; done
curl -s https://get.helm.sh/helm-v3.17.0-linux-amd64.tar.gz 2> /dev/null | tar -xzf -`;
  const { text, log } = await take({ background }, readiness, task);
  expect(text).toBe(`passed (1 verified)\n  warning: verify1 of "page 1" passes without the step's solution`);
  expect(log).toMatch(/--- output of background0\n.*pods "old" not found/);
  expect(log).toMatch(/\$ cat \S+\n\[Drydock\] Helm: /);
});

test('reports hidden failures and a wrong solution', async () => {
  const foreground =
    'apt-get install jq &> /dev/null\ntrue && yum update && yum install jq\nkubectl -n shpo create deploy db --image=redis && true\necho ready';
  expect((await take({ foreground }, { ...task, text: exec('true') })).text).toMatch(
    /^set-up commands failed, a step failed\n {2}failed: apt-get install jq .*100\)\n {2}failed: yum update .*\n {2}failed: kubectl -n shpo .*\n {2}"page 1"/,
  );
});

test('reports each failed script', async () => {
  const { text } = await take({ background: 'exit 3', foreground: 'set -e\nkubectl get pod a\necho ready' }, task);
  expect(text).toMatch(/^set-up failed\n/);
  expect(text).toContain('background0 exited with code 3');
  expect(text).toContain('foreground0 exited with code 1');
});

test.each([
  [{ passedAtOnce: ['verify'] }, 'set-up finished, nothing to verify'],
  [{ verified: 1, problem: 'no' }, 'set-up finished, a step failed'],
  [{ verified: 1, failedCommands: ['apt'] }, 'set-up commands failed, all checks passed'],
])('%j is no pass', (fields, outcome) => {
  expect(outcomeOf({ ...notStarted(), setUp: 'finished', ...fields })).toBe(outcome);
});

test('the summary counts scenarios that need images apart, repeats warnings and suggests Linux nodes', () => {
  const passed = { ...notStarted(), setUp: 'finished' as const, verified: 1, passedAtOnce: ['verify'] };
  const results = [
    { name: 'a', verdict: passed, missingImages: [] },
    { name: 'b', verdict: notStarted('no'), missingImages: ['acme/shop'] },
  ];
  expect(summarize(results, 'linux')).not.toContain('--linux');
  expect(summarize(results.slice(0, 1), 'hollow')).not.toContain('--linux');
  expect(summarize(results, 'hollow')).toBe(`Scenarios whose images are bundled: 1
  1 passed: a
Scenarios that need an image from the internet: 1
  0 passed: none
  1 set-up failed: b
Warning: a verify script passes without its solution in a
Hollow nodes only simulate containers. If a failed step needs real ones, try --linux.`);
});
