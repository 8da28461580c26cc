import { expect, test } from 'vitest';
import { parseReportUrl } from './report-url.ts';

test.each([
  ['https://example.edu/issues?a=1&b=2#new', 'https://example.edu/issues?a=1&b=2#new'],
  [' HTTPS://Example.edu/@staff/a b ', 'https://example.edu/@staff/a%20b'],
  ['mailto:ann@example.edu,bo@example.edu?subject=Lab 1', 'mailto:ann@example.edu,bo@example.edu?subject=Lab%201'],
])('accepts %j', (text, href) => {
  expect(parseReportUrl(text)?.href).toBe(href);
});

test.each([
  '',
  'javascript:alert(1)//https://example.edu',
  ' java\nscript:alert(1)',
  'data:text/html,ann@example.edu',
  'http://example.edu',
  '//example.edu',
  'https://',
  'https://example.edu@other.example',
  'ann@example.edu',
  'mailto:',
  'mailto:ann',
  'mailto://ann@example.edu',
])('rejects %j', (text) => {
  expect(parseReportUrl(text)).toBeUndefined();
});
