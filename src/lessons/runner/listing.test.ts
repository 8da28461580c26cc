import { expect, test } from 'vitest';
import { parseActions } from '../format/actions.ts';
import { readFolder } from '../format/folder.ts';
import { listActions } from './listing.ts';

const lesson = readFolder(
  'shop',
  new Map([
    ['lesson.md', '---\ntitle: Shop\nsummary: Run it.\nminutes: 1\n---\n## One\n'],
    ['start/pod.yaml', 'start'],
    ['files/web.yaml', 'given'],
    ['files/shop/Dockerfile', 'FROM nginx'],
    ['solution/v2.yaml', 'v2'],
    ['solution/run.sh', 'kubectl apply -f pod.yaml'],
  ]),
);
const list = (text: string) => listActions(lesson, parseActions({ name: 'steps.txt', text }));

test.each<[string, Record<string, string>]>([
  ['kubectl apply -f web.yaml', { 'web.yaml': 'given' }],
  ['edit web.yaml v2.yaml\nkubectl apply -f ./web.yaml', { 'web.yaml': 'v2' }],
  ['sh sh run.sh', { 'run.sh': 'kubectl apply -f pod.yaml', 'pod.yaml': 'start' }],
  ['linux sh docker build -t shop:1 shop', { 'shop/Dockerfile': 'FROM nginx' }],
  ['kubectl expose deployment shop', {}],
  ['ssh node-1 cat web.yaml', {}],
])('%j is listed with the files %j', (script, files) => {
  expect(Object.fromEntries(list(script)[0]!.files.map(({ name, text }) => [name, text]))).toEqual(files);
});

test('only what can be typed is listed as a command', () => {
  const script = 'kubectl patch pod a -p {"spec":{}}\nkill leader\nanswer ip sh hostname -i\nwait ip';
  expect(list(script).map(({ command, instruction }) => [command, instruction])).toEqual([
    [`kubectl patch pod a -p '{"spec":{}}'`, ''],
    ['', 'Kill the etcd leader in the cluster view.'],
    ['hostname -i', 'Enter the output as the answer.'],
  ]);
});
