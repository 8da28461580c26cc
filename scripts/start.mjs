// npm start: from a fresh clone to the page in the browser. Installs; then builds and serves the page and boots the first Linux node side by side, which the page
// takes in by itself. The remaining container images are built last, and served as each is done.
//
//   npm start [-- --port=4173 --host=127.0.0.1 --open --course=../my-course --allow=registry.lan:5000 --registry-mirror=https://mirror.lan --offline --docker=/var/run/docker.sock --etcd-servers=http://10.0.0.5:2379]
//   npm start -- up [flags], npm start -- down [flags]

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { copyTree } from './lib/copy.mjs';
import { updateImages } from './lib/image-update.mjs';
import { renameWhenClosed } from './lib/rename.mjs';
import { bin, ensureDependencies, ensureGenerated, must, root, run } from './lib/run.mjs';

const words = process.argv.slice(2);

/** Imports a TypeScript module. Needs the dependencies. */
async function load(entry) {
  await ensureGenerated();
  const { bundle } = await import('./lib/bundle.mjs');
  return import(pathToFileURL(await bundle(entry)).href);
}

/** npm runs scripts in the repository, whatever the user's directory is. */
const fromUserDirectory = (path) => resolve(process.env.INIT_CWD ?? '', path);

const courseWaitMessage = 'the course is served once all images are built ...';

async function buildPage(options) {
  console.log('building the page ...');
  // v86 names Node's modules, which a browser does not have and v86 does not use there: not a newcomer's worry
  await must(process.execPath, [bin('vite'), 'build', '--logLevel=error'], options);
}

/** Resolves to a function that starts the server if that must wait for the images, which a course may build on. */
async function servePage() {
  const { readPageFlags, servePageFrom } = await load('src/cli/page.ts');
  const { parsePageFlags } = await load('src/cli/dispatch.ts');
  const flags = readPageFlags(parsePageFlags(words));
  flags.course &&= fromUserDirectory(flags.course);
  await buildPage();
  const serve = () => servePageFrom(flags.directory ?? join(root, 'dist'), flags, 100);
  if (!flags.course) return serve();
  console.log(courseWaitMessage);
  return serve;
}

const imageScript = join('scripts', 'build-node-image.mjs');
const buildImage = (...args) => run(process.execPath, [imageScript, ...args]);

/** Puts a folder of public/ into the served site, whole or not at all, unless `mark`, a file in it, says that it is there. */
function publish(folder, mark) {
  const source = join(root, 'public', folder);
  const target = join(root, 'dist', folder);
  const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined);
  if (!existsSync(source) || read(join(source, mark)) === read(join(target, mark))) return;
  const fresh = `${target}.new`;
  rmSync(fresh, { recursive: true, force: true });
  copyTree(source, fresh);
  // on Windows, a file that is being served cannot be removed at once
  rmSync(target, { recursive: true, force: true, maxRetries: 10 });
  renameWhenClosed(fresh, target);
}

function fail(error) {
  console.error(`npm start: ${error instanceof Error ? error.message : error}`);
  process.exit(1);
}

/**
 * Builds the site for `up`. Docker nodes need no node image, so it resolves once the first container images are current.
 * The rest follows in the background, for other samples and for lessons. Unless `up` waits for it, only its errors are printed.
 */
async function buildSiteForUp(waitsForAllImages) {
  const exiting = new AbortController();
  process.on('exit', () => exiting.abort());
  const { signal } = exiting;
  const stdio = ['ignore', waitsForAllImages ? 'inherit' : 'ignore', 'inherit'];
  const publishAll = () => {
    publish('images', 'index.json');
    publish('node', 'manifest.json');
  };
  const index = join(root, 'public', 'images', 'index.json');
  const { current, ended } = updateImages([imageScript, '--ready'], { index, signal, print: console.log });
  console.log('updating the bundled images ...');
  await Promise.all([buildPage({ signal }), current]);
  publish('images', 'index.json');
  const all = ended
    .then(publishAll)
    .then(() => run(process.execPath, [imageScript, '--site=dist'], { stdio, signal }))
    .then(publishAll)
    .catch((error) => console.error(`npm start: some images are missing: ${error.message}`));
  if (waitsForAllImages) {
    console.log(courseWaitMessage);
    await all;
  }
  return join(root, 'dist');
}

async function up() {
  const { readUpFlags, upFrom } = await load('src/cli/up.ts');
  const { parseFlags } = await load('src/cli/dispatch.ts');
  const flags = readUpFlags(parseFlags(words));
  flags.course &&= fromUserDirectory(flags.course);
  await upFrom(flags, () => buildSiteForUp(flags.course !== undefined));
}

async function start() {
  const served = servePage().catch(fail);
  await buildImage('--ready');
  const serveCourse = await served;
  publish('images', 'index.json');
  publish('node', 'manifest.json');
  await buildImage('--site=dist');
  publish('images', 'index.json');
  publish('node', 'manifest.json');
  await serveCourse?.().catch(fail);
  if (!existsSync(join(root, 'dist', 'node', 'manifest.json')))
    console.log(
      '\n  There is no Linux node image: the page falls back to hollow nodes, which only simulate containers.\n',
    );
}

await ensureDependencies();
const [command] = words;
const onlyPrints = command === 'help' || words.some((word) => ['--help', '-h', '--version'].includes(word));
if (command === 'down' || onlyPrints) await load('src/cli/main.ts');
else if (command === 'up') await up().catch(fail);
else await start();
