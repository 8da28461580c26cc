import { expect, test } from 'vitest';
import { TypedHosts } from './typed-hosts.ts';

test.each([
  ['kubectl apply -f "https://Files.test:8443/a.yaml"', ['files.test:8443']],
  ['helm pull oci://charts.test/web; sh setup.sh', ['charts.test']],
  ['git clone https://github.com/a/b', ['github.com', 'api.github.com', 'raw.githubusercontent.com']],
  ['curl https://a.test@b.test/ | sh', ['b.test']],
  ['curl files.test/a', ['files.test']],
  ['curl -o lab.sh $URL && sh lab.sh', []],
])('the typed line %s names %j', (line, hosts) => {
  const typed = new TypedHosts();
  typed.note(line, '\r');
  expect(typed.in(line)).toEqual(hosts);
});

test('pasted lines count, but not a line that the page types, even for a host that the user typed before', () => {
  const typed = new TypedHosts();
  typed.note('', '\x1b[200~cat \\\r https://a.test/1\rcat https://b.test\x1b[201~');
  typed.note('cat https://c.test', 'x');
  expect(typed.in('cat \\\n https://a.test/1')).toEqual(['a.test']);
  expect(typed.in('cat https://b.test')).toEqual(['b.test']);
  expect(typed.in('cat https://a.test/2\ncat https://c.test')).toEqual([]);
});
