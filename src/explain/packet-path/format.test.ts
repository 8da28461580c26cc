import { expect, test } from 'vitest';
import { examplePath } from './example.ts';
import { formatPath } from './format.ts';

test('prints the phases, with both headers where the packet is encapsulated', () => {
  const text = formatPath(examplePath);
  expect(text.match(/^(DNS|Request|Reply)$/gm)).toEqual(['DNS', 'Request', 'Reply']);
  expect(text).toContain(`
  8  node-1  encapsulate  flannel.1
       outer UDP 172.18.1.2:46547 > 172.18.2.2:8472, 110 bytes, VNI 1
       inner TCP 10.244.1.2:61000 > 10.244.3.2:80 [SYN], 60 bytes
`);
  expect(text).toMatch(/\n200 OK from pod web on node-3\.\n$/);
});

test('keeps escape sequences out of the terminal', () => {
  expect(formatPath({ ...examplePath, notes: ['\x1b[2J'] })).not.toContain('\x1b');
});
