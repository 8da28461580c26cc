// `why` for Docker containers and Compose services, with a real daemon and without an API server, and the commands that
// reports list.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { noImage } from '../../../nodes/machine/testing/image.ts';

const composeFile = `services:
  web:
    image: busybox
    command: sleep 600
    depends_on: {migrate: {condition: service_completed_successfully}}
  migrate:
    image: busybox
    command: wget -q http://api:8080
    depends_on: {api: {condition: service_healthy}}
  api:
    image: busybox
    command: httpd -f -p 80
    ports: ["8080:80"]
    healthcheck: {test: "nc -z 127.0.0.1 80", interval: 1s}
`;

skipIf(noImage).describe('why for containers', { timeout: 120_000 }, () => {
  let cluster: AddonCluster;
  const why = async (args = '') => JSON.parse(await cluster.ok(`why ${args} -o json`));

  /** Runs each command that the report lists, and returns all of their output. */
  async function runListed(args: string): Promise<string> {
    const report = await cluster.ok(`why ${args} --report`);
    const commands = new Set(report.match(/(?<=^\$ |^# Summarized from: ).*/gm));
    let output = '';
    for (const command of commands) {
      const { code, stdout, stderr } = await cluster.sh(command);
      expect(code, `${command}\n${stderr}`).toBe(command.startsWith('diff ') ? 1 : 0);
      output += stdout;
    }
    return output;
  }

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], workers: 1, nodes: 'linux' });
    cluster.cluster.faults.kill('kube-apiserver-1');
  }, 400_000);
  afterAll(() => cluster?.stop());

  test('a failed `docker run --rm` is explained after its container is gone', async () => {
    await cluster.sh(`docker run --rm --name job -e TOKEN=s3cr3t-42 busybox sh -c 'echo "bad $TOKEN"; exit 3'`);
    expect((await why()).summary).toMatch(/exited with code 3.*`bad \[redacted\]`.*`--rm` removed it/);
    expect(await why('container/job')).toMatchObject({ object: { kind: 'Container', name: 'job' }, state: 'stuck' });
    expect(await cluster.ok('why container/job --report')).toContain('# Log of job\nbad [redacted 1]');
    await runListed('container/job');
    expect((await cluster.sh('why container/nothing')).code).toBe(1);
  });

  test("a report has the files that list an image's dependencies, and the project's folder", async () => {
    await cluster.ok(`mkdir -p app/db; echo flask==3 > app/requirements.txt; touch app/db/schema.sql`);
    await cluster.ok(`printf 'FROM busybox\\nCOPY requirements.txt /\\nCMD ["false"]' > app/Dockerfile`);
    await cluster.sh('docker build -q -t app app && docker run --name app app');
    const report = await cluster.ok('why container/app --report');
    expect(report).toMatch(/\$ cat \S+\/app\/requirements\.txt\nflask==3/);
    expect(report).toContain('db\ndb/schema.sql\n');
    expect(await runListed('container/app')).toContain('/requirements.txt');
  });

  test('a port of a Compose project in a subdirectory leads to that project', async () => {
    await cluster.ok(`mkdir blog; echo 'services: {web: {image: nginx, ports: ["8090:80"]}}' > blog/compose.yaml`);
    expect((await why('localhost:8090')).next.command).toMatch(/^docker compose -f \S+\/blog\/compose\.yaml up -d$/);
  });

  test('a Compose service is followed through its dependency to the connection that failed', async () => {
    await cluster.ok(`mkdir shop; cd shop; cat > compose.yaml <<'EOF'\n${composeFile}EOF`);
    expect((await cluster.sh('docker compose up -d')).code).toBe(1);
    const cause = '8080 is the port that the container shop-api-1 publishes on the host';
    for (const target of ['', 'web', 'service/web']) expect((await why(target)).summary).toContain(cause);
    expect((await why('api')).state).toBe('ok');
    expect((await why('localhost:80')).summary).toContain('is published as port 8080 of localhost');
    expect((await cluster.sh('why wbe')).stderr).toContain('Did you mean the Compose service `web`?');
    expect(await runListed('web')).toContain('condition: service_completed_successfully');
    expect(await runListed('api')).toMatch(/:0050 \S+ 0A /);
  });

  test("the commands in a workload's report show its data", async () => {
    cluster.cluster.faults.start('kube-apiserver-1');
    await cluster.ok('until kubectl get nodes; do sleep 1; done');
    await cluster.ok('kubectl create deployment site --image=busybox:1.37.0 -- httpd -f -p 80');
    await cluster.ok('kubectl rollout status deploy/site && kubectl set env deploy/site MODE=fast');
    await cluster.ok('kubectl rollout status deploy/site');
    const output = await runListed('deploy/site');
    expect(output).toMatch(/^> +value: fast$/m);
    expect(output).toMatch(/:80 .*LISTEN/);
    expect(output).toContain('"RepoTags"');
  });
});
