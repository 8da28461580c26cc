import { existsSync, readFileSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { pack } from '../tools/helm/chart/archive.ts';
import { listFiles } from './course/folder.ts';
import { courseOfPage, reportUrlOfPage } from './course/page-files.ts';
import { maxFileBytes } from './course/site-files.ts';
import { workspace, writeFiles } from './course/testing/workspace.ts';
import { writeSite } from './course/write-site.ts';
import { exportTo } from './export.ts';

function setUp() {
  const space = workspace();
  const target = join(space.root, 'site');
  const textOf = (file: string) => `${file.endsWith('.tgz') ? gunzipSync(readFileSync(file)) : readFileSync(file)}`;
  const contents = () =>
    Object.fromEntries([...listFiles(target, '.', () => false)].map(([name, file]) => [name, textOf(file)]));
  async function publish({ to = target, prune = false } = {}) {
    await exportTo(to, { ...space.options, course: space.course, prune });
    return contents();
  }
  return { ...space, target, contents, publish };
}

const filesNamed = (...paths: string[]) => new Map(paths.map((path) => [path, Buffer.from('new')]));
const chart = 'apiVersion: v2\nname: shop\nversion: 1.0.0\n';

test('publishes only what the course uses, and the same bytes each time', async () => {
  const { course, edit, publish } = setUp();
  edit('course.yaml', /# files.*\n# /, 'files: ./starter\n');
  const clutter = ['.env', '.git/config', '.DS_Store', '._a.yaml', 'a.yaml~', 'a.yaml.bak', '#a.yaml#', 'Thumbs.db'];
  const hidden = [
    ...['grades.csv', 'draft/lesson.md', 'charts/shop/ignored.txt'],
    ...['notes.md', 'unused.svg', 'checks.ts', 'Ways/a.txt', 'wrong/a.txt'].map((name) => `campus-web/${name}`),
    ...['campus-web/files', 'starter', 'charts/shop'].flatMap((folder) => clutter.map((name) => `${folder}/${name}`)),
  ];
  writeFiles(course, {
    ...Object.fromEntries(hidden.map((path) => [path, 'PRIVATE'])),
    'starter/app/main.py': 'pass',
    'charts/shop/Chart.yaml': chart,
    'charts/shop/.helmignore': '# PRIVATE\nignored.txt',
  });
  const files = await publish();
  expect(JSON.stringify(files)).not.toContain('PRIVATE');
  expect(JSON.parse(files[courseOfPage(files['index.html']!)!.path]!).files).toEqual({ 'app/main.py': btoa('pass') });
  expect(files[`course/charts/${/\w+\.tgz/.exec(files['course/charts/index.yaml']!)}`]).toContain(chart);
  expect(files['.nojekyll']).toBe('');
  expect(await publish()).toEqual(files);
});

test('a chart in a code page is published as UTF-8, with a warning', async () => {
  const { course, edit, publish, printed } = setUp();
  edit('course.yaml', '# charts', 'charts');
  const inCodePage = (text: string) => Buffer.from(text, 'latin1');
  writeFiles(course, {
    'charts/shop/Chart.yaml': inCodePage(`${chart}description: Bücher für alle\n`),
    'charts/shop/values.yaml': inCodePage('title: Grüße\n'),
  });
  const files = await publish();
  const index = files['course/charts/index.yaml']!;
  expect(index).toContain('Bücher für alle');
  expect(files[`course/charts/${/\w+\.tgz/.exec(index)}`]).toContain('title: Grüße');
  expect(printed.join('\n')).toContain('values.yaml:1: not Unicode, so it was read as windows-1252');
});

test('a packed subchart in a code page is refused', async () => {
  const { course, edit, publish } = setUp();
  edit('course.yaml', '# charts', 'charts');
  const subchart = new Map([
    ['Chart.yaml', Buffer.from('apiVersion: v2\nname: db\nversion: 1.0.0\n')],
    ['values.yaml', Buffer.from('title: Grüße\n', 'latin1')],
  ]);
  writeFiles(course, { 'charts/shop/Chart.yaml': chart, 'charts/shop/charts/db.tgz': await pack('db', subchart, 0) });
  await expect(publish()).rejects.toThrow('subchart db: cannot load values.yaml');
});

test('the title stays text', async () => {
  const { edit, publish } = setUp();
  const title = 'R&D </title> "$&" <b>';
  edit('course.yaml', 'Introduction to Kubernetes', JSON.stringify(title));
  const files = await publish();
  expect(files['index.html']).toContain('<title>R&#38;D &#60;/title&#62; &#34;$&#38;&#34; &#60;b&#62;</title>');
  expect(JSON.parse(files['manifest.webmanifest']!).name).toBe(title);
  expect(files['service-worker.js']).toContain(JSON.stringify(files['index.html']));
});

test('a plain site names an address for reports, also offline, and an export that drops it warns', async () => {
  const { target, options, printed, contents } = setUp();
  const publish = (reportUrl?: string) => exportTo(target, { ...options, reportUrl, prune: false }).then(contents);
  const plain = await publish();
  const url = 'https://example.edu/new?a=$&b=1';
  const files = await publish(url);
  expect(files['index.html']).toContain(
    '<meta name="drydock-report-url" content="https://example.edu/new?a=$&#38;b=1"',
  );
  expect(files['service-worker.js']).toContain(JSON.stringify(files['index.html']));
  expect(files['service-worker.js']).not.toContain('"name":"built"');
  for (const bad of ['', 'data:text/html,x'])
    await expect(publish(bad)).rejects.toThrow('--report-url must be an https');
  expect(contents()).toEqual(files);
  expect(printed.join()).not.toContain('Warning');
  expect(await publish()).toEqual(plain);
  expect(printed.at(-1)).toContain(`Warning: the site no longer names ${url} for bug reports`);
});

test("a course's address for reports stays text, and the flag overrides it", async () => {
  const { course, target, options, edit, publish, contents } = setUp();
  edit('course.yaml', '# reportUrl: mailto:you', 'reportUrl: mailto:"><b>');
  expect((await publish())['index.html']).toMatch(/"drydock-report-url" content="mailto:[^"<>]+@example.edu" \/>/);
  await exportTo(target, { ...options, course, reportUrl: 'https://example.edu/', prune: false });
  expect(reportUrlOfPage(contents()['index.html']!)).toBe('https://example.edu/');
});

test("an update keeps the publisher's files, and the previous course until it is pruned", async () => {
  const { target, edit, publish } = setUp();
  const repository = { '.git/HEAD': 'main', CNAME: 'course.example' };
  const pages = { 'notes.html': 'notes', 'assets/notes.css': 'style', 'course/slides.json': '{}' };
  writeFiles(target, repository);
  const { path } = courseOfPage((await publish())['index.html']!)!;
  writeFiles(target, pages);
  edit('course.yaml', 'Week 1', 'Week 2');
  await publish();
  expect((await publish())[path]).toContain('Week 1');
  const pruned = await publish({ prune: true });
  expect(pruned[path]).toBeUndefined();
  expect(pruned).toMatchObject({ ...repository, ...pages });
});

test('an unused file is deleted a week after it was replaced', async () => {
  const { target } = setUp();
  const write = (day: number, path: string) => writeSite(target, filesNamed(path), { now: day * 86_400_000 });
  expect([await write(0, 'a'), await write(30, 'b'), await write(36, 'b'), await write(37, 'b')]).toEqual([0, 1, 1, 0]);
  expect(existsSync(join(target, 'a'))).toBe(false);
});

test('replaces an export of a release that wrote no record', async () => {
  const { target, publish } = setUp();
  await publish();
  rmSync(join(target, '.drydock-export.json'));
  writeFiles(target, { 'index.html': 'old', 'images/blobs/sha256/large': '', 'notes.html': 'notes' });
  truncateSync(join(target, 'images/blobs/sha256/large'), maxFileBytes + 1);
  const files = await publish();
  expect(files).toMatchObject({ 'index.html': expect.stringContaining('drydock-course'), 'notes.html': 'notes' });
  expect(Object.keys(files)).not.toContain('images/blobs/sha256/large');
});

test("does not overwrite the publisher's file under a name that the earlier release did not export", async () => {
  const { target, publish, contents } = setUp();
  const before = { 'service-worker.js': '`drydock page `', 'index.html': 'old', 'lessons.json': 'mine' };
  writeFiles(target, before);
  await expect(publish()).rejects.toThrow('lessons.json: it exists and is not from an export');
  expect(contents()).toEqual(before);
  rmSync(join(target, 'lessons.json'));
  expect((await publish())['index.html']).toContain('drydock-course');
});

test('refuses directories that hold anything else', async () => {
  const { course, site, target, publish } = setUp();
  writeFiles(target, { 'index.html': 'mine' });
  for (const [to, error] of [
    [target, 'is not empty (it contains index.html)'],
    [join(target, 'index.html'), 'is not a directory'],
    [course, 'is the course folder'],
    [dirname(course), 'contains the course folder'],
    [join(course, 'campus-web/files/site'), 'which the course uses'],
    [site, "overlaps Drydock's own files"],
  ] as const)
    await expect(publish({ to })).rejects.toThrow(error);
});

test('refuses to drop the course, or to publish a secret in an image', async () => {
  const { course, target, options, publish, contents } = setUp();
  const before = await publish();
  const publishPlain = () => exportTo(target, { ...options, prune: false });
  await expect(publishPlain()).rejects.toThrow('has the course "cloud": add --course=DIR');
  writeFiles(course, {
    'course.yaml': 'title: Cloud\nimages: {web: ./web}',
    'web/Dockerfile': 'FROM node\nCOPY . .',
    'web/.env': 'TOKEN=1',
  });
  await expect(publish()).rejects.toThrow(`${join(course, 'web/Dockerfile')}:2: this copies .env`);
  expect(contents()).toEqual(before);
  rmSync(join(target, 'index.html'));
  await publishPlain();
  expect(courseOfPage(contents()['index.html']!)).toBeUndefined();
});

test('a failure at any stage leaves the previous site as it was', async () => {
  const { course, site, target, edit, publish, contents } = setUp();
  await publish();
  writeFiles(target, { 'notes.html': 'notes' });
  const before = contents();
  const fails = async (work: Promise<unknown>, error: string | RegExp) => {
    await expect(work).rejects.toThrow(error);
    expect(contents()).toEqual(before);
  };
  edit('course.yaml', '# charts', 'charts');
  await fails(publish(), 'course.yaml:17: charts/shop does not exist');
  writeFiles(course, { 'charts/shop/Chart.yaml': 'name: shop' });
  await fails(publish(), 'course.yaml:17: charts/shop: validation: chart.metadata.version is required');
  writeFiles(course, { 'charts/shop/Chart.yaml': chart });
  truncateSync(join(site, 'assets/page.js'), maxFileBytes + 1);
  await fails(publish(), 'assets/page.js has 25.1 MiB');
  await fails(writeSite(target, filesNamed('lessons.json', 'notes.html'), { now: 0 }), 'is not from an export');
  await fails(writeSite(target, filesNamed('lessons.json'), { now: 0, signal: AbortSignal.abort() }), 'aborted');
  // The last rename fails, because its destination has become a directory.
  await fails(writeSite(target, filesNamed('lessons.json', 'new/file', 'new'), { now: 0 }), /rename/);
});

const lesson = 'campus-web/lesson.md';
const step = '## Add replicas';
const task = (marker: string) => `- [ ] \`more\` More. ${marker}\n  - check: Pod/more\n\n${step}`;

test.for([
  ['a new ID', 'course.yaml', 'id: cloud', 'id: other', /had the course ID "cloud" and now has the course ID "other"/],
  ['a removed lesson', 'course.yaml', '- ./campus-web', '', /lesson course.campus-web is gone/],
  [
    'an added cluster',
    lesson,
    'minutes: 5',
    'minutes: 5\ncluster: racks',
    /was added, so .* another sandbox.* To avoid/,
  ],
  [
    "a course's new cluster",
    'course.yaml',
    '# exams',
    'cluster: racks\n#',
    /started a bundled lesson .* another sandbox/,
  ],
  ['an inserted step', lesson, step, `## New\n\n${step}`, /lesson.md:21: this step has moved/],
  ['a marked step', lesson, step, `## New <!-- added in revision 2 -->\n\n${step}`, /^$/],
  ['a reworded step', lesson, step, '## Scale up', /^$/],
  ['a new task', lesson, step, task(''), /lesson.md:19: the new task more .* revision 2/],
  ['a marked task', lesson, step, task('<!-- added in revision 2 -->'), /^$/],
  ['an inserted choice', lesson, '- (x)', '- ( ) Nothing.\n- (x)', /stored answers to "What happens/],
] as const)('warnings about progress after %s', async ([, file, from, to, warning]) => {
  const { edit, publish, printed } = setUp();
  await publish();
  edit(file, from, to);
  await publish();
  expect(printed.filter((line) => line.startsWith('Warning')).join()).toMatch(warning);
});

test.for([
  ['images: {a: nginx}', 'images: {a: httpd}', /images changed.* continue in their sandbox/],
  ['images: {a: nginx}', 'cluster: racks', /cluster changed.* another sandbox/],
  ['cluster: default', '', /was removed.* another sandbox/],
  ['cluster: racks', 'cluster: racks # unchanged', /^$/],
] as const)('warnings about sandboxes after "%s" becomes "%s"', async ([from, to, warning]) => {
  const { edit, publish, printed } = setUp();
  edit(lesson, 'minutes: 5', `minutes: 5\n${from}`);
  await publish();
  edit(lesson, from, to);
  await publish();
  expect(printed.filter((line) => line.startsWith('Warning')).join()).toMatch(warning);
});

test('tells how a renamed folder keeps its ID', async () => {
  const { course, target, edit, publish, printed } = setUp();
  await publish();
  await publish({ to: `${target}-2` });
  renameSync(join(course, 'campus-web'), join(course, 'scaling'));
  edit('course.yaml', './campus-web', './scaling');
  await publish();
  expect(printed.at(-1)).toContain('add "renamed: {campus-web: ./scaling}"');
  edit('course.yaml', '# exams', 'renamed: {campus-web: ./scaling}\n#');
  await publish();
  expect(printed.at(-1)).toContain('./scaling now has the ID course.campus-web');
  await publish({ to: `${target}-2` });
  expect(printed.at(-1)).not.toContain('Warning');
});

test('warns of a removed exam task', async () => {
  const { course, publish, printed } = setUp();
  writeFiles(course, {
    'course.yaml': 'title: Cloud\nexams: [ckad]\nexamTasks: [./run]',
    'run/lesson.md': `---\ntitle: Run\nsummary: S\nminutes: 5\ndomains: {ckad: deployment}\nrevisit: first-deployment\n---\n## Task\n- [ ] \`pod\` Run it.\n  - check: Pod/web\n`,
  });
  await publish();
  await publish();
  expect(printed.join()).not.toContain('is gone');
  writeFiles(course, { 'course.yaml': 'title: Cloud' });
  await publish();
  expect(printed.at(-1)).toContain('exam task course.run is gone');
});
