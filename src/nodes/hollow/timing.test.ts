import { expect, test } from 'vitest';
import { sleepTimeOf } from './timing.ts';

const envs = [{ key: 'DRAIN', value: '7' }];

test.each([
  [['sleep', '10'], 10_000],
  [['/bin/sleep', '0.5'], 500],
  [['sleep', '2m'], 120_000],
  [['sleep', 'infinity'], Number.POSITIVE_INFINITY],
  [['sh', '-c', 'sleep 10; nginx -s quit'], 10_000],
  [['sh', '-c', 'curl -X POST localhost/drain && sleep 5s && /usr/bin/sleep "3"'], 8000],
  [['sh', '-c', 'sleep 1;sleep 2\nsleep 4'], 7000],
  [['sh', '-c', 'while pgrep app; do sleep 1; done'], 1000],
  [['sh', '-c', 'sleep 30 & sleep 1'], 1000],
  [['sh', '-c', 'sleep 10 & wait $!'], 10_000],
  [['bash', '-c', 'sleep 5 &>/dev/null'], 5000],
  [['sh', '-c', '(sleep 2)'], 2000],
  [['sh', '-c', 'sleep $DRAIN'], 7000],
  [['sh', '-c', `sleep "\${UNSET:-15}"`], 15_000],
  [['sh', '-c', 'sleep $UNSET'], 0],
  [['/app/nosleep', '10'], 0],
  [['nginx', '-s', 'quit'], 0],
])('the hook %j sleeps for %d ms', (command, milliseconds) => {
  expect(sleepTimeOf(command, envs)).toBe(milliseconds);
});
