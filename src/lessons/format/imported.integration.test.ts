import { expect, test } from 'vitest';
import { checksOf } from '../checks/evaluate.ts';
import { simulateScenario } from '../testing/simulated.ts';
import { planScenarios } from '../verify/scenarios.ts';
import { readImported } from './imported.ts';

const lesson = `---
title: A proxy
summary: Deploy it.
minutes: 5
---
## Deploy it
- [ ] \`ready\` Have a proxy.
  - check: Deployment/proxy spec.replicas >= 1
  - check: 1+ Pod[app=proxy] status.conditions[type=Ready].status = True
## Out
- [ ] \`out\` Delete its pod.
  - check: happened committed Pod/proxy-* by you ~ delete | Nobody has deleted a pod yet.
  - check: no Pod/broken
`;

const proxy = {
  'course/01-proxy/lesson.md': lesson,
  'course/01-proxy/start/reset.txt': 'kubectl delete deployment proxy',
  'course/01-proxy/solution/steps.txt':
    'kubectl create deployment proxy --image=nginx\nwait ready\nkubectl delete pods -l app=proxy\nwait out\n',
  'course/01-proxy/ways/two.txt':
    'kubectl create deployment proxy --image=nginx --replicas=2\nwait ready\nkubectl delete pods -l app=proxy\nwait out\n',
  'course/01-proxy/wrong/typo.txt':
    'kubectl create deployment porxy --image=nginx\nfails ready There is no Deployment named proxy in the namespace default. Found: porxy.\n',
  'course/01-proxy/wrong/scaled.txt':
    'kubectl scale deployment proxy --replicas=2\nfails out Nobody has deleted a pod yet.\n',
};

test('an imported lesson passes its scenarios', { timeout: 120_000 }, async () => {
  const { lessons, errors } = readImported(proxy);
  expect(errors).toEqual([]);
  const [opened] = lessons;
  if (!opened) throw new Error('no lesson');
  expect(opened.id).toBe('~01-proxy');
  const checks = checksOf(opened);
  const plan = planScenarios(opened, checks);
  expect(plan.errors).toEqual([]);
  for (const scenario of plan.scenarios.slice(1)) await simulateScenario({ lesson: opened, checks }, scenario, 3);
});

test('errors name the file and line, and do not affect other lessons', () => {
  const { lessons, errors } = readImported({
    ...proxy,
    'README.md': 'not a lesson',
    'broken/lesson.md': lesson.replace('no Pod/broken', 'Pod/broken a ='),
    'other/lesson.md': lesson.replace(/ {2}- check: Dep.*\n.*\n/, ''),
    'other/checks.ts': 'export const checks = {}',
    'other/start/steps.txt': 'kubectl get pods\nrm -rf /\n',
    'more/01-proxy/lesson.md': lesson,
  });
  expect(lessons.map(({ id }) => id)).toEqual(['~01-proxy', '~01-proxy-2', '~other']);
  expect(errors).toEqual([
    expect.stringMatching(/^broken\/lesson\.md:13: expected a value after =/),
    expect.stringMatching(/^other\/lesson\.md:7: ready has no check/),
    expect.stringMatching(/^other\/checks\.ts:1: ignored/),
    expect.stringMatching(/^other\/start\/steps\.txt:2: expected/),
  ]);
  // trailing whitespace
  expect(readImported({ 'proxy/lesson.md': lesson.replaceAll('\n', ' \n') }).errors).toEqual([]);
  expect(readImported({ 'a.yaml': '' }).errors).toEqual(['No lesson.md was found.']);
});

test('a lesson with warnings still opens', () => {
  const { lessons, errors } = readImported({
    'proxy/lesson.md': `${lesson.replace('- [ ] `out`', '- [ ] out').replace('## Out\n', '## Out\nSee [it](proxy.yaml#spec) and [this](web.yaml).\n')}`,
    'proxy/files/web.yaml': 'kind: [left, as, it is',
    'proxy/start/config.yaml': 'kind: ConfigMap\nmetadata:\n  name: config\n data: {}\n',
    'indented/lesson.md': lesson.replaceAll(/^ {2}- check: (?!no)/gm, '- check: '),
  });
  expect(lessons.map(({ id }) => id)).toEqual(['~indented', '~proxy']);
  expect(errors).toEqual(
    [
      ...[8, 9, 12].map((line) => `indented/lesson.md:${line}: "check:" must be indented below its task`),
      'indented/lesson.md:7: ready has no check',
      'proxy/start/config.yaml:4: invalid YAML: All mapping items',
      'proxy/lesson.md:11: the linked file proxy.yaml is not in files/',
      'proxy/lesson.md:12: invalid task',
    ].map((text) => expect.stringContaining(text)),
  );
});

test.each([
  ['![A](good.svg) `![B](b.svg)` <!-- <img src=c.svg> -->\n- [x](https://example.org)', undefined],
  ['![Two\nlines](diagrams/a.svg)', 'lesson.md:15: the image diagrams/a.svg is missing'],
  ['```\n![A][a]\n```\n![A][a]\n\n[a]: a.svg', 'lesson.md:18: the image a.svg is missing'],
  ['<p>\n<img src="a.png">\n</p>', 'lesson.md:16: unsupported image a.png'],
  ['![A](https://example.org/a.svg)', 'lesson.md:15: unsupported image'],
  ['![A](../good.svg)', 'lesson.md:15: unsupported image'],
  ['![](good.svg)', 'lesson.md:15: the image has no description'],
  ['![A](cut.svg) ![B](cut.svg)', 'cut.svg:1: invalid SVG'],
  ['![A](linked.svg)', 'linked.svg:2: linked images are not loaded'],
  ['- [ ] `code` Which?\n  - check: $answer = 137', 'lesson.md:15: code uses $answer but has no answer field'],
  ['Title\n---', 'lesson.md:15: this heading is not a step'],
  [' ## Title', 'lesson.md:15: this heading is not a step'],
  ['```\nls\n## Next', 'lesson.md:15: unclosed code block'],
])('warnings for %j', (text, expected) => {
  const { errors } = readImported({
    'lesson.md': `${lesson}\n${text}\n`,
    'good.svg': '<svg></svg>',
    'cut.svg': '<svg><g',
    'linked.svg': '<svg>\n<image href="a.png"/></svg>',
  });
  expect(errors).toEqual(expected ? [expect.stringContaining(expected)] : []);
});
