// npm start: from a fresh clone to the page in the browser. Installs; then builds and serves the page and boots the first Linux node side by side, which the page
// takes in by itself. The remaining container images are built last, and served as each is done.
//
//   npm start [-- --port=4173 --host=127.0.0.1 --open --course=../my-course --allow=registry.lan:5000 --registry-mirror=https://mirror.lan --offline --docker=/var/run/docker.sock --etcd-servers=http://10.0.0.5:2379]
//   npm start -- up [flags], npm start -- down [flags], npm start -- doctor [flags]

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bin, ensureDependencies, ensureGenerated, must, root } from './lib/run.mjs';
import { buildFirstImages, buildImagesInBackground, buildRemainingImages, publishImages } from './lib/site-images.mjs';

const words = process.argv.slice(2);

/** The URL of a TypeScript module's bundle. Needs the dependencies. */
async function bundled(entry) {
  await ensureGenerated();
  const { bundle } = await import('./lib/bundle.mjs');
  return pathToFileURL(await bundle(entry));
}

const load = async (entry) => import((await bundled(entry)).href);

/** npm runs scripts in the repository, whatever the user's directory is. */
const fromUserDirectory = (path) => resolve(process.env.INIT_CWD ?? '', path);

const courseWaitMessage = 'the course is served once all images are built ...';

async function buildPage() {
  console.log('building the page ...');
  // v86 names Node's modules, which a browser does not have and v86 does not use there: not a newcomer's worry
  await must(process.execPath, [bin('vite'), 'build', '--logLevel=error']);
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

function fail(error) {
  console.error(`npm start: ${error instanceof Error ? error.message : error}`);
  process.exit(1);
}

/**
 * Builds the site for `up`. The images that need downloads follow in a process of their own, which may outlast the
 * command, unless a course may build on them.
 */
async function buildSiteForUp(hasCourse) {
  await buildPage();
  if (hasCourse) {
    console.log(courseWaitMessage);
    await buildRemainingImages();
  } else {
    console.log('updating the bundled images ...');
    await buildImagesInBackground();
  }
  return join(root, 'dist');
}

async function up() {
  const { readUpFlags, upFrom } = await load('src/cli/up.ts');
  const { parseFlags } = await load('src/cli/dispatch.ts');
  await upFrom(readUpFlags(parseFlags(words)), await bundled('src/cli/main.ts'), buildSiteForUp);
}

async function doctor() {
  const { doctorFrom } = await load('src/cli/doctor.ts');
  const { parseFlags } = await load('src/cli/dispatch.ts');
  await doctorFrom(parseFlags(words), buildFirstImages);
}

async function start() {
  const served = servePage().catch(fail);
  await buildFirstImages();
  const serveCourse = await served;
  publishImages();
  await buildRemainingImages();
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
else if (command === 'doctor') await doctor().catch(fail);
else await start();
