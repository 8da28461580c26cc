import { expect, test } from 'vitest';
import { ageOfAttempt } from './egress.ts';

const listing = `elements = { 172.17.0.2 expires 59m58s996ms, 172.17.0.23 timeout 1h expires 1h,
  172.19.0.2 expires 30s }`;

test.each([
  ['172.17.0.2', 1004],
  ['172.17.0.23', 0],
  ['172.19.0.2', 3_570_000],
  ['172.17.0.3', undefined],
])('the age of the last attempt from %s is %s', (ip, age) => {
  expect(ageOfAttempt(listing, ip)).toBe(age);
});
