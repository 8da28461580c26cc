// What `npm pack` and an installation from git put into the package: the page with the Linux node image (dist/), and the `drydock` command and library (cli/),
// so that whoever installs it gets no other package.
//
// npm runs this as `prepare`, also after every `npm install` in a checkout; only when it makes a package does it say so in npm_package_resolved.

if (process.env.npm_package_resolved) {
  const { existsSync } = await import('node:fs');
  const { join } = await import('node:path');
  const { buildCommand } = await import('./lib/command.mjs');
  const { bin, ensureDependencies, ensureGenerated, must, root } = await import('./lib/run.mjs');
  await ensureDependencies();
  await ensureGenerated();
  await must(process.execPath, [join('scripts', 'build-node-image.mjs')]);
  if (!existsSync(join(root, 'public', 'node', 'manifest.json'))) {
    console.error('the Linux node image is missing, and the package requires it');
    process.exit(1);
  }
  await must(process.execPath, [bin('vite'), 'build', '--logLevel=error']);
  await buildCommand();
}
