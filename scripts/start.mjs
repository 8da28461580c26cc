// npm start: from a fresh clone to the page in the browser. Installs; then builds and serves the page and boots the first Linux node side by side, which the page
// takes in by itself. The remaining container images are built last, and served as each is done.
//
//   npm start [-- --port=4173 --host=127.0.0.1 --open --course=../my-course --allow=registry.lan:5000 --registry-mirror=https://mirror.lan --offline --docker=/var/run/docker.sock --etcd-servers=http://10.0.0.5:2379]

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { copyTree } from './lib/copy.mjs';
import { renameWhenClosed } from './lib/rename.mjs';
import { bin, ensureDependencies, ensureGenerated, must, root, run } from './lib/run.mjs';

/** Resolves to a function that starts the server if that must wait for the images, which a course may build on. */
async function servePage() {
  await ensureGenerated();
  const { bundle } = await import('./lib/bundle.mjs');
  const { readPageFlags, servePageFrom } = await import(pathToFileURL(await bundle('src/cli/page.ts')).href);
  const flags = readPageFlags(process.argv.slice(2));
  // npm runs scripts in the repository, whatever the user's directory is.
  flags.course &&= resolve(process.env.INIT_CWD ?? '', flags.course);
  console.log('building the page ...');
  // v86 names Node's modules, which a browser does not have and v86 does not use there: not a newcomer's worry
  await must(process.execPath, [bin('vite'), 'build', '--logLevel=error']);
  const serve = () => servePageFrom(flags.directory ?? join(root, 'dist'), flags, 100);
  if (!flags.course) return serve();
  console.log('the course is served once all images are built ...');
  return serve;
}

const buildImage = (...args) => run(process.execPath, [join('scripts', 'build-node-image.mjs'), ...args]);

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

await ensureDependencies();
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
