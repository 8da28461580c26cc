// The expected values are those of Compose 5.5.1. test/conformance/compose/ compares many more projects with it.

import { describe, expect, test } from 'vitest';
import { loadFiles } from '../testing/load-files.ts';

const composeFile = (...lines: string[]) => ['services:', '  web:', ...lines.map((line) => `    ${line}`)].join('\n');
const withImage = (...lines: string[]) => composeFile('image: nginx', ...lines);
const repeated = (count: number, make: (index: number) => string) => Array.from({ length: count }, (_, i) => make(i));

async function load(base: string, override?: string) {
  const files = {
    'compose.yaml': withImage(base),
    ...(override && { 'compose.override.yaml': composeFile(override) }),
  };
  const { services, warnings } = await loadFiles(files);
  return { web: services['web']!, warnings: warnings.map(({ message }) => message) };
}

test.for([
  ['1234567890123456789', '1234567890123456789'],
  ['18446744073709551616', '1.8446744073709552e+19'],
  ['0755', '493'],
  ['089', '89'],
  ['1.10', '1.1'],
  ['1000000.0', '1e+06'],
  ['12e03456', '12e03456'],
  ['22:22', '22:22'],
  ['True', 'true'],
  ['yes', 'yes'],
  ['2024-1-5', '2024-01-05 00:00:00 +0000 UTC'],
  ['2024-01-15T10:30:00.250+02:00', '2024-01-15 10:30:00.25 +0200 +0200'],
  ['2023-02-29', '2023-02-29'],
  ['!override 010', '010'],
  [`"\${A:-\${B:-\${C:-\${D:-\${E:-deep}}}}}"`, 'deep'],
  [`"\${A:-{}x}"`, '{}x'],
])('the variable %s is %s', async ([written, value]) => {
  expect((await load(`environment: {ID: ${written}}`)).web.environment).toEqual({ ID: value });
});

test.for<[string, string[]]>([
  [String.raw`sh -c "printf 'a\nb'"`, ['sh', '-c', "printf 'a\nb'"]],
  [String.raw`echo 'a\nb' a\tb \d ""`, ['echo', 'a\\nb', 'a\tb', 'd', '']],
  ['echo $$(date; id) `a | b`', ['echo', '$(date; id)', '`a | b`']],
  ['run 2> log', ['run']],
  ['echo a\u00a0b', ['echo', 'a\u00a0b']],
])('splits the command %s', async ([line, words]) => {
  expect((await load(`command: ${line}`)).web.command).toEqual(words);
});

describe('an override', () => {
  test.for([
    ['ports: [80]', 'ports: !reset null'],
    ['build: .', 'build: !reset null'],
    ['user: root', 'build: !reset null'],
    ['command: run', 'command: null'],
  ])('of %s by %s leaves no key', async ([base, override]) => {
    expect((await load(base!, override)).web).not.toHaveProperty(override!.split(':')[0]!);
  });

  test.for<[string, string, object]>([
    ['user: root', 'user:', { user: 'root' }],
    ['extra_hosts: {a: 10.0.0.1, b: "[::1]"}', 'extra_hosts: {a: !reset null}', { extra_hosts: ['b=::1'] }],
    ['tmpfs: /a:size=1m', 'tmpfs: [/a:size=2m]', { tmpfs: ['/a:size=2m'] }],
    ['ports: ["80:80"]', 'ports: ["0.0.0.0:80:80"]', { ports: [{ host_ip: '0.0.0.0' }] }],
    [
      'labels: {constructor: a}',
      'labels: [__proto__=b]',
      { labels: JSON.parse('{"constructor":"a","__proto__":"b"}') },
    ],
  ])('of %s by %s', async ([base, override, expected]) => {
    expect((await load(base, override)).web).toMatchObject(expected);
  });

  test.for<[string, string, object]>([
    ['hostname: 2024-01-15', 'hostname: web', { hostname: 'web' }],
    ['command: echo (a)', 'command: echo a', { command: ['echo', 'a'] }],
    ['restart: never', 'restart: always', { restart: 'always' }],
    ['environment: [A = 1]', 'environment: !override [A=1]', { environment: { A: '1' } }],
  ])('removes the error in %s', async ([base, override, expected]) => {
    expect((await load(base, override)).web).toMatchObject(expected);
  });

  test('comes too late for an error that the schema finds', async () => {
    await expect(load('user: 1000', 'user: root')).rejects.toThrow('user must be a string');
  });

  test('may be a second document', async () => {
    const { services } = await loadFiles({ 'compose.yaml': `${withImage()}\n---\n${composeFile('user: www')}` });
    expect(services['web']).toMatchObject({ image: 'nginx', user: 'www' });
  });

  test.for<[string, number]>([
    ['Some notes', 4],
    ['[unclosed', 5],
    ['services: {db: {user: a}}', 5],
  ])('in the document %j is refused', async ([text, line]) => {
    await expect(loadFiles({ 'compose.yaml': `${withImage()}\n---\n${text}` })).rejects.toMatchObject({ at: { line } });
  });

  test('replaces a mount with a Windows path', async () => {
    const { web } = await load(String.raw`volumes: ['C:\app:/app']`, 'volumes: !override [./app:/app]');
    expect(web.volumes).toMatchObject([{ source: '/app/app' }]);
  });

  test('resets a variable of a list, and warns that Compose does not', async () => {
    const { web, warnings } = await load('environment: [A=1]', 'environment: {A: !reset null}');
    expect(web.environment).toEqual({});
    expect(warnings).toEqual([expect.stringContaining('Docker Compose keeps it')]);
  });
});

test.for([
  ['user: 1000', 'services.web.user must be a string: put it in quotes'],
  ['command: [sleep, 3600]', 'services.web.command.1 must be a string: put it in quotes'],
  ['command: echo (a)', 'invalid command line string: put "(" in quotes'],
  ['environment: {80: http}', 'non-string key in services.web.environment: 80: put it in quotes'],
  ['environment: [A = 1]', 'trailing space: write NAME=value'],
  [`user: \${A:-{}} \${HOME}`, 'invalid interpolation format'],
  ['ports: [80/http]', 'invalid proto: http'],
  ['depends_on: {web: {required: true}}', "missing property 'condition': add condition: service_started"],
  ['tmpfs: [/a, /b]\n    volumes: [/b]', 'volumes[0]: target /b already mounted as services.web.tmpfs[1]'],
  ['volumes: [/a, {type: volume, target: /a/}]', 'volumes[1]: target /a already mounted as services.web.volumes[0]'],
  ['ports: [{target: 80}, {target: 080}]', 'ports has equal items'],
  ['hostname: 2024-01-15', 'services.web.hostname must be a string: put it in quotes'],
  ['container_name: web\n    scale: 2', 'container name must be unique'],
  ['depends_on: [db]\n  db: {image: db, profiles: [data]}', 'undefined service "db": invalid compose project. Enable'],
  ['volumes: [d:/data]\nvolumes: {d: }', 'a volume name with at least two letters'],
  ['tty: true\nversion: 3.8', 'version must be a string: remove this obsolete line'],
  ['tty: true\n---', 'top-level object must be a mapping: remove this ---'],
  ['tty: true\nvolumes: {my data: }', "volumes additional properties 'my data' not allowed"],
  ['tty: true\nsecrets: {token: {}}', 'secrets.token: one of file|environment must be set'],
])('refuses %j, as Compose does', async ([line, message]) => {
  await expect(load(line!)).rejects.toThrow(message);
});

test('a Compose file may be UTF-16, but not in a code page', async () => {
  const text = withImage('user: é');
  const { services, warnings } = await loadFiles({ 'compose.yaml': Buffer.from(`\ufeff${text}`, 'utf16le') });
  expect([services['web']?.user, warnings]).toEqual(['é', []]);
  await expect(loadFiles({ 'compose.yaml': Buffer.from(text, 'latin1') })).rejects.toThrow('save the file as UTF-8');
});

test('a network may have any name', async () => {
  expect((await load('networks: [my net]\nnetworks: {my net: }')).web.networks).toEqual({ 'my net': null });
});

test.for<[string, string, number, RegExp]>([
  ['a Markdown fence', `\`\`\`yaml\n${withImage()}\n\`\`\`\n`, 1, /Markdown code fence/],
  ['the end of a Markdown fence', `${withImage()}\n\`\`\`\n`, 4, /Markdown code fence/],
  ['no-break spaces as indentation', `${withImage()}\n\u00a0\u00a0\u00a0\u00a0user: a`, 4, /no-break space/],
  ['a no-break space after a colon', withImage('user:\u00a0a', 'tty: true'), 4, /no-break space after ":"/],
  ['a no-break space after a dash', withImage('ports:', '  -\u00a080:80'), 4, /line 5 has a no-break space/],
  ['a tab', `${withImage()}\n\tuser: a`, 4, /a tab in the indentation/],
  ['typographic quotes', withImage('ports:', '  - “80:80”'), 5, /typographic quotes/],
  ['a repeated key', withImage('image: redis'), 4, /"image" already defined at line 3/],
  ['a bind mount without a source', withImage('volumes: [{type: bind, target: /a}]'), 4, /needs a source/],
  ['a further colon', withImage('volumes: ["./a:/a:ro:z"]'), 4, /too many colons/],
  ['a misspelt mount option', withImage('volumes: ["./a:/a:readonly"]'), 4, /"readonly", which is unknown/],
  ['a host without an address', withImage('extra_hosts: [a]'), 4, /missing IP/],
  ['two limits', withImage('cpus: 1', 'deploy: {resources: {limits: {cpus: "2"}}}'), 4, /distinct values on 'cpus'/],
  ['networks with a mode', withImage('network_mode: host', 'networks: [default]'), 4, /mutually exclusive/],
  ['a Windows path', withImage(String.raw`volumes: ['C:\app:/app']`), 4, /Windows path/],
])('names %s and its line', async ([, text, line, cause]) => {
  await expect(loadFiles({ 'compose.yaml': text })).rejects.toMatchObject({
    message: expect.stringMatching(cause),
    at: { line },
  });
});

describe('limits', () => {
  const services = (count: number, keys: string) =>
    ['services:', ...repeated(count, (index) => `  s${index}: {image: x, ${keys}}`)].join('\n');

  test.for<[string, Record<string, string>, RegExp]>([
    ['a large file', { 'compose.yaml': `#${' '.repeat(2_000_000)}` }, /larger than 2 MB/],
    ['too many services', { 'compose.yaml': services(1001, '') }, /over 1000 services/],
    ['a large port range', { 'compose.yaml': withImage('ports: [1-65535]') }, /too large/],
    ['deep interpolation', { 'compose.yaml': withImage(`user: ${'${A:-'.repeat(22)}${'}'.repeat(22)}`) }, /nested/],
    ['a variable that doubles', { 'compose.yaml': withImage(), '.env': `A=a\n${'A=$A$A\n'.repeat(40)}` }, /too large/],
    // The file is invalid, which shows that it is not parsed.
    ['many uses of an env file', { 'compose.yaml': services(500, 'env_file: e'), e: '!'.repeat(157_000) }, /too large/],
  ])('refuses %s', async ([, files, message]) => {
    await expect(loadFiles(files)).rejects.toThrow(message);
  });

  test('shortens the error about a long value', async () => {
    await expect(load(`ports: ["${'x'.repeat(100_000)}"]`)).rejects.toThrow(/^invalid containerPort: x+\.\.\.x{500}$/);
  });

  test('says when it stops warning', async () => {
    const { warnings } = await load(`command: ${repeated(200, (index) => `$V${index}`)}`);
    expect(warnings.slice(100)).toEqual(['only the first 100 warnings are shown']);
  });
});

test('a word of .env that only its second reading expands is checked too', async () => {
  const files = { 'compose.yaml': withImage(), '.env': `V=\${S:+\${MODE-a}\nS=1\n` };
  await expect(loadFiles(files)).rejects.toThrow('invalid interpolation format');
});
