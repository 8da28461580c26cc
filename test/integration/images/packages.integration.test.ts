// The real pip and npm on a Linux node, with the bundled packages and a registry on loopback.

import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { root } from '../../../scripts/lib/run.mjs';
import { fullOnly, releaseOnly, skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openSite, type Site } from '../../../src/cli/bridge/site/site.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { tarballUrl } from '../../../src/package-managers/npm/registry.ts';
import {
  sha256,
  startRegistry,
  type TestRegistry,
  tarball,
  wheel,
} from '../../../src/package-managers/testing/registry.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

/** Any setting turns the shortcuts off. */
const realNpm = 'npm_config_fund=false npm';
const quick = skipIf(fullOnly);
const slow = skipIf(releaseOnly);

skipIf(noImage).describe('packages', { timeout: 1_800_000 }, () => {
  let registry: TestRegistry;
  let site: Site;
  let c: AddonCluster;
  const greeting = wheel('greeting', '1.0');

  const build = (tag: string, dockerfile: string) => {
    c.files.set('app/Dockerfile', dockerfile);
    return c.sh(`docker build -t ${tag} app`);
  };
  const run = (image: string, script: string) => c.ok(`docker run --rm ${image} sh -ec "$(cat)"`, script);

  beforeAll(async () => {
    registry = await startRegistry();
    registry.addPythonFile('greeting-1.0-py3-none-any.whl', greeting);
    registry.addPythonFile('markupsafe-9.0.tar.gz', await tarball('markupsafe-9.0', {}));
    const outside = { offline: true, mirrors: registry.mirrors };
    site = await openSite({ directory: join(root, 'public'), port: 0, outside });
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1, assets: site.url });

    const publish = registry.addNpmPackage;
    const manifest = {
      name: 'app',
      version: '1.0.0',
      engines: { node: '>=18' },
      scripts: { start: `hello 'a  b'; env; exit 3`, serve: 'touch /tmp/up; exec sleep 600' },
      dependencies: { '@acme/cli': '^1.0.0', lib: '^2.0.0' },
      devDependencies: { linter: '1' },
      optionalDependencies: { mac: '1' },
    };
    const packages = {
      '': manifest,
      'node_modules/@acme/cli': await publish(
        { name: '@acme/cli', bin: { hello: 'bin/hello' }, dependencies: { lib: '^1.0.0' } },
        { 'bin/hello': '#!/bin/sh\necho "hello $1"\n', '.gitignore': 'x' },
      ),
      'node_modules/@acme/cli/node_modules/lib': await publish({ name: 'lib' }),
      'node_modules/lib': {
        ...(await publish({ name: 'lib', version: '2.1.0' })),
        resolved: tarballUrl('lib', '2.1.0'),
      },
      'node_modules/linter': { ...(await publish({ name: 'linter' })), dev: true },
      'node_modules/mac': { ...(await publish({ name: 'mac', os: ['darwin'] })), optional: true },
    };
    c.files.set('app/package.json', JSON.stringify(manifest));
    c.files.set('app/package-lock.json', JSON.stringify({ lockfileVersion: 3, packages }));
    const { stderr } = await build(
      'app',
      'FROM node\nUSER node\nWORKDIR /app\nCOPY --chown=node . .\nRUN npm ci --omit=dev',
    );
    expect(stderr).toContain('added 3 packages');
  }, 600_000);
  afterAll(async () => {
    await c?.stop();
    await site?.close();
    registry?.close();
  });

  quick.test('the shortcuts install and run scripts without downloading npm, and forward SIGTERM', async () => {
    const output = await run('--read-only app', 'npm start || echo "exit $?, tools: $(ls /dev/drydock/tools)."');
    expect(output).toMatch(/^\n> app@1.0.0 start\n.*\nhello a {2}b\n.*exit 3, tools: \.\n$/s);
    await c.ok('docker run -d --name server app npm run serve');
    await c.eventually(() => c.ok('docker exec server ls /tmp/up'));
    expect(await c.ok('docker stop -t 60 server; docker wait server')).toBe('server\n143\n');
  });

  quick.test('npm init and npm install need neither a lock file nor npm', async () => {
    const script = `mkdir /app; cd /app; npm init -y; chmod 600 package.json; npm install express@4; npm i -g @acme/cli
      hello "$(echo $(stat -c %a package.json) $(ls -A) $(grep express package.json))"
      cd /tmp; npm install lib@9 2>&1 || echo "exit $?, files: $(ls -A), tools: $(ls /dev/drydock/tools)."`;
    const output = await run('node', script);
    expect(output).toMatch(/hello 600 node_modules package-lock.json package.json "express": "\^4\./);
    expect(output).toMatch(/No matching version found for lib@9.*exit 1, files: , tools: \.\n$/s);
  });

  quick.test("a failed npm install leaves the project's files as they were", async () => {
    const script = `cd /tmp; mkdir full read-only stale bin
      for each in full read-only stale; do echo '{}' > $each/package.json; done
      report() { echo $(ls -A) $(cat package.json); }
      cd read-only; chmod 444 package.json; npm install lib || report
      cd ../stale; echo old > .npm-package.json; npm install >&2; report
      printf '#!/bin/sh\\n%s "$@"; exit 1' $(which tar) > ../bin/tar; chmod +x ../bin/tar
      cd ../full; PATH=/tmp/bin:$PATH npm install lib || report`;
    expect(await run('app', script)).toBe('package.json {}\npackage-lock.json package.json {}\npackage.json {}\n');
  });

  quick.test('an empty node_modules keeps the shortcut, and stays after a failure', async () => {
    const script = `cd /tmp; mkdir node_modules; echo '{}' > package.json; chmod 444 package.json
      npm install lib || echo $(ls -A . node_modules)
      chmod 644 package.json; npm install lib >&2; echo $(ls node_modules /dev/drydock/tools)`;
    expect(await run('app', script)).toBe(
      '.: node_modules package.json node_modules:\n/dev/drydock/tools: node_modules: lib\n',
    );
  });

  quick.test('further installations keep the shortcut and the edits to packages that stay', async () => {
    await registry.addNpmPackage({ name: 'tool', bin: 'tool', dependencies: { lib: '1' } }, { tool: '', old: '' });
    await registry.addNpmPackage({ name: 'tool', version: '1.1.0', dependencies: { lib: '1' } });
    const dockerfile = `FROM node
WORKDIR /app
RUN npm install tool@1.0.0
RUN npm install lib && touch node_modules/tool/node_modules/lib/edited
RUN npm install tool`;
    const { stderr } = await build('updated', dockerfile);
    expect(stderr).toMatch(/added 2 packages.*added 1 package, and changed 1 package.*changed 1 package/s);
    expect(stderr).not.toContain('npm is installing');
    const list = 'echo $(find . ! -type d | sort | sed s,node_modules/,,g)';
    const files = (edited: string) =>
      `./.package-lock.json ./lib/package.json ${edited}./tool/lib/package.json ./tool/package.json ./package-lock.json ./package.json\n`;
    expect(await run('updated', `${list}; npm ci >&2; ${list}`)).toBe(files('./tool/lib/edited ') + files(''));
  });

  quick.test('a failed change to node_modules is undone', async () => {
    const script = `list() { find . ! -type d | sort | xargs md5sum; }
      echo edited >> node_modules/lib/package.json.orig; list > /tmp/before
      chmod 444 package.json; npm install lib@1 2>&1 || list | diff /tmp/before -`;
    expect(await run('app', script)).toMatch(/^[^\n]*denied\nnpm error could not write the installed files\n$/);
  });

  quick.test('npm install uses a current lock file on a read-only mount', async () => {
    // Its format is not npm's, so the shortcut would save it again.
    const mount = './app/package-lock.json:/app/package-lock.json:ro';
    expect(await run(`-u 0 -v ${mount} app`, 'npm install --omit=dev')).toContain('up to date');
  });

  quick.test('pip installs bundled and downloaded packages into a virtual environment', async () => {
    const dockerfile = `FROM python:3.9-slim
RUN groupadd -r app && useradd -m -g app app
USER app
RUN python -m venv ~/venv && ~/venv/bin/pip install markupsafe greeting`;
    const { stderr } = await build('venv', dockerfile);
    expect(stderr).toMatch(/using markupsafe \S+ the next version, 9.0, has no wheel/);
    const script = `~/venv/bin/python -c 'import greeting, markupsafe._speedups; print(greeting.__file__)'`;
    expect(await run('venv', script)).toBe('/home/app/venv/lib/python3.13/site-packages/greeting.py\n');
  });

  slow.test('the shortcuts give the files, output and environment of the real npm', async () => {
    const list = `find node_modules ! -name .package-lock.json | sort | while read f; do stat -c '%N %a %U' $f; [ -d $f ] || md5sum $f; done`;
    expect(await run('app', list)).toBe(await run('app', `${realNpm} ci --omit=dev >&2; ${list}`));
    const start = async (npm: string) =>
      (await run('app', `${npm} start || echo "exit $?"`))
        .replace(/:[^:]*node-gyp-bin/, '')
        .split('\n')
        .filter((line) => !/^(npm_config_\w+|npm_execpath|COLOR|EDITOR|HOSTNAME)=/.test(line))
        .sort();
    expect(await start('npm')).toEqual(await start(realNpm));
  });

  slow.test('without a lock file, the shortcuts write the files that the real npm does', async () => {
    const files = (npm: string) =>
      run('node', `mkdir /app; cd /app; ${npm} init -y; ${npm} install express pg @acme/cli >&2; cat package*; ls -R`);
    expect(await files('npm')).toBe(await files(realNpm));
  });

  slow.test('npm installs the bundled packages, runs install scripts, and writes a portable lock file', async () => {
    await registry.addNpmPackage({ name: 'scripted', scripts: { postinstall: 'echo ran > /tmp/postinstall' } });
    const script = `mkdir /app; cd /app; npm install express redis pg scripted
      node -p 'typeof require("express") + typeof require("pg").Client + typeof require("redis").createClient'
      cat /tmp/postinstall; npx -y @acme/cli npx; cat package-lock.json`;
    const output = await run('node:22-alpine', script);
    expect(output).toContain('functionfunctionfunction\nran\nhello npx\n');
    expect(output).toContain(tarballUrl('scripted', '1.0.0'));
  });

  slow.test("every bundled Python package works, from the official image's paths", async () => {
    const { code, stderr } = await build(
      'all',
      `FROM python:3.11 AS builder
RUN pip install --prefix=/install flask gunicorn fastapi uvicorn requests redis psycopg2-binary PyMySQL PyYAML prometheus-client
FROM python:3.11 AS merged
COPY --from=builder /install /usr/local
FROM python:3.11-slim
COPY --from=merged /usr/local/lib/python3.11/site-packages /usr/local/lib/python3.11/site-packages
COPY --from=merged /usr/local/bin /usr/local/bin
RUN python -c 'import flask, fastapi, uvicorn, requests, redis, psycopg2, pymysql, yaml.cyaml, prometheus_client'
RUN gunicorn --version && python -c 'import ensurepip, pip; assert ensurepip.version() == pip.__version__'`,
    );
    expect(code, stderr).toBe(0);
  });

  slow.test('the packages of the second bundle work', async () => {
    c.files.set(
      'app/extras.py',
      `import bcrypt, flask, flask_sqlalchemy, gevent.resolver.ares
from cryptography.fernet import Fernet
app = flask.Flask('app')
app.config['SQLALCHEMY_DATABASE_URI'] = 'sqlite://'
db = flask_sqlalchemy.SQLAlchemy(app)
@app.get('/')
def home():
    fernet = Fernet(Fernet.generate_key())
    text = fernet.decrypt(fernet.encrypt(b'secret'))
    is_valid = bcrypt.checkpw(text, bcrypt.hashpw(b'secret', bcrypt.gensalt(4)))
    return f'{is_valid} {db.session.scalar(db.select(6 * 7))} {type(gevent.getcurrent()).__name__}'`,
    );
    const { code, stderr } = await build(
      'extras',
      'FROM python\nRUN pip install gunicorn[gevent] bcrypt cryptography flask-sqlalchemy\nCOPY extras.py .',
    );
    expect(code, stderr).toBe(0);
    const script = `gunicorn -k gevent -t 600 extras:app >&2 &
      until wget -qO- 127.0.0.1:8000 2> /tmp/error; do kill -0 $!; grep -q refused /tmp/error; sleep 2; done`;
    expect(await run('extras', script)).toBe('True 42 Greenlet');
  });

  slow.test('pip prefers a bundled release, unless the requirement or --upgrade rules it out', async () => {
    for (const name of ['blinker', 'h11', 'sniffio'])
      registry.addPythonFile(`${name}-99.0-py3-none-any.whl`, wheel(name, '99.0'));
    const output = await run('python', `pip install blinker 'h11>50' 'sniffio<50'; pip install --upgrade blinker`);
    expect(output).toMatch(/chose bundled releases, which install faster: blinker [\d.]+ \(not 99.0\)\. /);
    expect(output).toMatch(/installed blinker-1\S+ h11-99.0 sniffio-1\S+\n.*installed blinker-99.0\n/s);
  });

  slow.test("pip checks hashes in a pod, and the mirror's notes reach its log", async () => {
    registry.faults.set('/simple/idna/', (response) => response.writeHead(429).end());
    const requirements = `greeting==1.0 --hash=sha256:${sha256(greeting)}\nidna==3.10 --hash=sha256:${'0'.repeat(64)}`;
    const script = `echo '${requirements}' > r.txt; python -m pip install -r r.txt`;
    await c.ok('kubectl run pip --image=python --restart=Never -- sh -c "$(cat)"', script);
    await c.ok('kubectl wait pod/pip --for=jsonpath={.status.phase}=Failed --timeout=20m');
    expect(await c.ok('kubectl logs pip')).toMatch(
      /DO NOT MATCH THE HASHES[^\n]*\n\s+idna==.*drydock: .*limiting requests/s,
    );
  });

  slow.test('pins that cannot be installed are reported with their edits, before any download', async () => {
    registry.addPythonFile('greenlet-9.0.tar.gz', await tarball('greenlet-9.0', {}));
    const pins = `greeting==1.0 pip==25.1.1 'colorama==1; os_name=="nt"' greenlet==9.0 Flask==0.1`;
    const { stderr } = await build('app', `FROM python\nRUN pip install ${pins}`);
    expect(stderr).toMatch(/change greenlet==9.0 to greenlet==3.*change Flask==0.1 to.*Collecting greenlet.*403/s);
    expect(stderr).not.toMatch(/drydock up|build dependencies|Collecting greeting|no version of/);
  });

  slow.test('a package that needs a compiler fails with advice, and no tag changes', async () => {
    const setup =
      "from setuptools import *\nsetup(name='native', version='1.0', ext_modules=[Extension('n', ['n.c'])])";
    registry.addPythonFile('native-1.0.tar.gz', await tarball('native-1.0', { 'setup.py': setup, 'n.c': '' }));
    const before = await c.ok('docker images -q app');
    expect((await build('app', 'FROM python\nRUN pip install native')).stderr).toMatch(/needs a compiler.*drydock up/);
    expect(await c.ok('docker images -q app')).toBe(before);
  });
});
