import { expect, test } from 'vitest';
import { keysFor } from './commands.ts';

const left = '\x1b[D';

test.each([
  ['kubectl get pods', 'kubectl get pods\r'],
  ['kubectl label pod NAME a=b', `kubectl label pod  a=b${left.repeat(4)}`],
  ['kubectl describe pod NAME', 'kubectl describe pod '],
  ['kubectl set env deploy/web GREETING=hi', 'kubectl set env deploy/web GREETING=hi\r'],
  ['kubectl get po -o custom-columns=NAME:.metadata.name', 'kubectl get po -o custom-columns=NAME:.metadata.name\r'],
  ['curl -X POST web', 'curl -X POST web\r'],
  ['echo $HOME', 'echo $HOME\r'],
  ['kubectl get pods \\\n  -o wide', 'kubectl get pods \\\r  -o wide\r'],
])('%s', (command, keys) => {
  expect(keysFor(command)).toBe(keys);
});
