// Networks, health checks and restart policies of the terminal's docker, on a Linux node.

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';

skipIf(noImage).describe('docker run', { timeout: 120_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string) => cluster.ok(line);
  const failure = async (line: string) => {
    const { code, stdout, stderr } = await cluster.sh(line);
    expect(code, line).not.toBe(0);
    return stdout + stderr;
  };
  const until = (line: string, pattern: RegExp) =>
    expect.poll(async () => (await cluster.sh(line)).stdout, { timeout: 30_000, interval: 200 }).toMatch(pattern);
  const serve = (name: string, flags: string) =>
    ok(`docker run -d --name ${name} ${flags} busybox sh -c 'echo ${name} > /tmp/index.html; exec httpd -f -h /tmp'`);
  const get = (from: string, host: string) => `docker exec ${from} wget -T 2 -qO- ${host}`;

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux' });
  }, 400_000);
  afterEach(() => cluster.sh('docker rm -f $(docker ps -aq); docker network prune -f'));
  afterAll(() => cluster?.stop());

  test('names resolve on shared networks only, and networks are isolated', async () => {
    await ok('docker network create front; docker network create back');
    await serve('web', '--network front --add-host old:192.0.2.7 -p 8080:80');
    await serve('plain', '');
    expect(await failure(get('web', 'api'))).toContain('bad address');
    await serve('one', '--net front --network back --network-alias api');
    await serve('db', '--network back');
    await until(get('web', 'api'), /one/);
    await until(get('one', 'db'), /db/);
    expect(await ok('curl -sS localhost:8080')).toBe('web\n');
    expect(await ok('docker exec web cat /etc/hosts')).toMatch(/192\.0\.2\.7\told\n172\.19\.0\.2\t\w{12}\n$/);
    expect(await failure('docker exec web nslookup db')).toMatch(/127\.0\.0\.11.*NXDOMAIN/s);
    expect(await failure(get('plain', 'plain'))).toContain('bad address');
    const db = (await ok('docker inspect -f {{.NetworkSettings.Networks.back.IPAddress}} db')).trim();
    for (const from of ['web', 'plain']) expect(await failure(get(from, db))).toContain('timed out');

    await ok('docker network connect --alias api front plain');
    expect(await ok(get('plain', 'web'))).toBe('web\n');
    expect((await ok('docker exec web nslookup api')).match(/172\.19\.0\.\d/g)?.sort()).toEqual([
      '172.19.0.3',
      '172.19.0.4',
    ]);
    await ok('docker network disconnect front one; docker stop -t 0 plain');
    expect(await failure(get('web', 'api'))).toContain('bad address');
    expect(await ok('docker exec one ip route')).toContain('default via 172.20.0.1');
    expect(await ok('docker network inspect -f "{{range .Containers}}{{.Name}} {{.IPv4Address}}{{end}}" front')).toBe(
      'web 172.19.0.2/16\n',
    );

    expect(await failure('docker network rm front')).toContain('has active endpoints');
    expect(await ok('docker rm -f web; docker network prune -f')).toBe('web\nDeleted Networks:\nfront\n\n');
    expect(await failure('docker start plain')).toContain('network front not found');
    await ok('docker network create front; docker start plain');
    await until(get('plain', 'api'), /plain/);
  });

  test('the networks none and host, nginx and the package mirror', async () => {
    expect(await ok('docker run --rm --network none busybox ls /sys/class/net')).not.toContain('eth0');
    expect(await ok('docker run --rm --network host busybox ls /sys/class/net')).toContain('docker0');
    expect(await ok('docker run --rm --network host --add-host old:192.0.2.7 busybox cat /etc/hosts')).toMatch(
      /^127.0.0.1 localhost\n.*\n192.0.2.7\told\n$/s,
    );
    await ok('docker network create app');
    const config =
      'events {} http { server { resolver 127.0.0.11; set $to api; location / { proxy_pass http://$to; } } }';
    await ok(
      `docker run -d --network app -p 8080:80 -e 'C=${config}' nginx sh -c 'echo "$C" > /c; exec nginx -c /c -g "daemon off;"'`,
    );
    await serve('api', '--network app');
    await until('curl -s localhost:8080', /^api/);
    const connect = "import socket as s; s.create_connection(('192.0.2.100', 10300)); print(s.gethostbyname('api'))";
    expect(await ok(`docker run --rm --network app python:3.11-slim python -c "${connect}"`)).toBe('172.19.0.3\n');
  });

  test('a link on the default bridge adds a host and variables, and needs a running container', async () => {
    await serve('db', '-h primary --expose 80 -e ROLE=main');
    await serve('web', '--link db:store -e STORE_PORT=mine');
    await until(get('web', 'store'), /db/);
    expect(await ok('docker exec web grep store /etc/hosts')).toMatch(/^172\.17\.0\.\d+\tstore primary db\n$/);
    const variables = 'echo $STORE_NAME $STORE_ENV_ROLE $STORE_PORT $STORE_PORT_80_TCP';
    expect(await ok(`docker exec web sh -c '${variables}'`)).toMatch(
      /^\/web\/store main mine tcp:\/\/172.17.0.\d+:80\n/,
    );

    await ok('docker rename db old; docker restart -t 0 web');
    expect(await ok('docker inspect -f {{.HostConfig.Links}} web')).toBe('[/old:/web/store]\n');
    expect(await ok(get('web', 'old'))).toBe('db\n');
    await ok('docker kill old web');
    expect(await failure('docker start web')).toContain('Cannot link to a non running container: /old AS /web/store');
  });

  test('a link on a user-defined network is a private alias, and names follow a rename', async () => {
    await ok('docker network create app');
    await serve('web', '--network app --link db:store');
    await serve('db', '--network app');
    await until(get('web', 'store'), /db/);
    expect(await failure(get('db', 'store'))).toContain('bad address');
    expect(await ok('docker inspect -f {{.NetworkSettings.Networks.app.Links}} web')).toBe('[db:store]\n');
    expect(await failure('docker run --link db busybox')).toContain('not attached to default bridge network');

    expect(await failure('docker rename db web')).toMatch(/already in use.*failed to rename container named db/s);
    expect(await failure("docker rename db 'a b'")).toContain('Invalid container name');
    await ok('docker container rename /db old');
    expect(await failure('docker cp old:/missing .')).toContain('in container old');
    expect(await ok(get('web', 'old'))).toBe('db\n');
    expect(await failure(get('web', 'db'))).toContain('bad address');
  });

  test('health follows the check', async () => {
    await serve('web', '--health-cmd "cat /ok" --health-interval 300ms --health-retries 2 --expose 81');
    await until('docker ps', /Up .* \(unhealthy\) +81\/tcp/);
    expect(await ok('docker inspect -f "{{json .State.Health}}" web')).toContain('No such file');
    await ok('docker exec web touch /ok');
    await until('docker ps -f health=healthy', /\(healthy\)/);
    await cluster.ok('docker build -t checked -', 'FROM busybox\nHEALTHCHECK --interval=1s --timeout=1s CMD sleep 60');
    await ok(
      'docker run -d --name slow checked sleep 600; docker run -d --name off --no-healthcheck checked sleep 600',
    );
    await until('docker inspect slow', /exceeded timeout \(1s\)/);
    expect(await ok('docker ps -f health=none --format {{.Names}}')).toBe('off\n');
  });

  test('the default hostname is the short ID', async () => {
    await ok('docker run -d --name h busybox sleep 600');
    const id = (await ok('docker ps -q')).trim();
    const names = await ok(`docker exec h sh -c 'hostname; echo $HOSTNAME; cat /etc/hostname; tail -n 1 /etc/hosts'`);
    expect(names.replace(/[\d.]+\t/, '')).toBe(`${id}\n`.repeat(4));
    expect(await ok('docker inspect -f {{.Config.Hostname}} $(docker exec h hostname)')).toBe(`${id}\n`);
  });

  test.each(['bridge', 'own'])('a failure after attempted egress gets a hint, on the network %s', async (network) => {
    const hints = async (line: string) => (await cluster.sh(line)).hints.join();
    await ok('docker network create own');
    const run = `docker run --rm --network ${network} busybox`;
    expect(await hints(`${run} wget example.test`)).toContain('no internet access');
    // The next container has the same address.
    expect(await hints(`${run} false`)).toBe('');

    await serve('web', `--network ${network}`);
    expect(await hints(get('web', '192.0.2.7'))).toContain('no internet access');
    expect(await hints('docker exec web false')).toBe('');
  });

  test('restart policies keep logs and ports, until the container is stopped', async () => {
    await ok(`docker run -d --name job --restart on-failure:3 busybox sh -c 'echo >> /n; wc -l < /n; exit 4'`);
    expect(await ok('docker logs -f job')).toBe('1\n2\n3\n4\n');
    expect(await ok('docker inspect -f "{{.RestartCount}} {{.State.Status}}" job')).toBe('3 exited\n');

    const script = 'trap "exit 7" USR1; hostname > /tmp/index.html; httpd -h /tmp; sleep 600 & wait';
    await ok(`docker run -d --name web -h web --restart always -p 8080:80 busybox sh -c '${script}'`);
    await until('curl -s localhost:8080', /web/);
    await ok('docker kill -s USR1 web');
    await until('docker inspect -f "{{.RestartCount}} {{.State.Status}}" web', /1 running/);
    await until('curl -s localhost:8080', /web/);
    await ok(`docker run -d --name quits --stop-signal USR1 --restart always busybox sh -c '${script}'`);
    await ok('docker run -d --name loop --restart unless-stopped busybox false');
    await until('docker ps', /Restarting \(1\)/);
    await ok('docker kill web; docker stop quits loop');
    expect(await ok('docker ps -q; docker wait quits')).toBe('7\n');
    await failure('curl localhost:8080');
  });

  test.each([
    ['network create bridge', 'predefined'],
    ["network create 'a b'", 'invalid network name'],
    ['network rm none', 'pre-defined'],
    ["network rm ''", 'not found'],
    ['run --network constructor busybox', 'network constructor not found'],
    ['run --network-alias a busybox', 'only supported for user-defined'],
    ['run --network none --network bridge busybox', 'multiple networks'],
    ['run --add-host a:b busybox', 'invalid IP address'],
    ["run -h $'a\\n192.0.2.1 b' busybox", 'invalid hostname "a\\n192.0.2.1 b"'],
    ["run --network-alias $'a\\nb' busybox", 'invalid network alias'],
    ['run --link missing busybox', 'could not get container for missing'],
    ['run --link a:b:c busybox', 'bad format for links'],
    ['run --link a --network host busybox', "host type networking can't be used with links"],
    ['run --restart sometimes busybox', 'unknown policy'],
    ['run --restart always --rm busybox', 'conflicting options'],
    ['run --stop-signal NOPE busybox', 'invalid signal'],
    ['run --no-healthcheck --health-cmd true busybox', 'conflicts'],
  ])('docker %s is refused', async (line, message) => {
    expect(await failure(`docker ${line}`)).toContain(message);
  });
});
