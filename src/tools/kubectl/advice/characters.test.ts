import { expect, test } from 'vitest';
import { findMistakes, fixAll } from './index.ts';

const pod = `apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    image: nginx
`;

test('removes a Markdown code fence around a manifest', () => {
  const framed = `\`\`\`yaml\n${pod}\`\`\`\n`;
  const [mistake, ...more] = findMistakes(framed);
  expect(more).toEqual([]);
  expect(mistake).toMatchObject({ line: 1, fix: { label: 'Remove the code fence' } });
  expect(fixAll(framed)).toBe(`\n${pod}\n`);
});

test('keeps a code fence inside a block scalar', () => {
  const config =
    'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: notes\ndata:\n  a.md: |\n    ```sh\n    ls\n    ```\n';
  expect(findMistakes(config)).toEqual([]);
});
