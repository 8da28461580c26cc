import { cleanPath } from '../../src/base/files/path.ts';
import { argvOf } from '../../src/explain/diagnose/containers/command-line.ts';
import type { Container, PodSpec } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { deployed, goal, hasImage, hasLabels, labelsOf, serves } from '../_helpers/checkpoint.ts';
import { canFinish, commandLine, effectsOf, isWellSplit, keepsRunning, staysUp } from '../_helpers/command.ts';
import { locate, must, read, sameQuantity, sharedVolume } from '../_helpers/criteria.ts';
import { isHollow, logOf } from '../_helpers/queries.ts';

const site = '/usr/share/nginx/html';
const greeting = 'Welcome to the bookshop';

const loopKeyword = /\b(while|until|for|watch)\b/;
const timeOfDay = /\d:\d/;
const wgetToStdout = /\bwget\b.*O ?-/s;
/** The home page on port 80 of the pod itself, whose host may also be given as a variable. */
const ownHomePage = /[\s/"'](localhost|127\.0\.0\.1|catalog-test|\$[\w(){}]+)(:80)?(\/|\/index\.html)?(["'\s;]|$)/;

const isSidecar = ({ restartPolicy }: Container) => restartPolicy === 'Always';

/** The BusyBox container that names a file in its command, and its writes to the file that nginx serves. */
function writerOf(pod: PodSpec, nginx: Container, name: string, candidates: Container[]) {
  const writer = candidates.find((each) => hasImage(each, 'busybox') && JSON.stringify(each).includes(name));
  must(writer, `No busybox container of the storefront writes ${name}.`);
  const { volume } = locate(pod, nginx, `${site}/${name}`);
  must(volume.emptyDir || volume.ephemeral, `The volume ${volume.name} does not belong to one pod alone.`);
  must(
    writer.volumeMounts?.some((each) => each.name === volume.name && !each.readOnly),
    `The container ${writer.name} cannot write to the volume ${volume.name}, which nginx serves.`,
  );
  isWellSplit(writer);
  const { writes: all, exits } = effectsOf(writer);
  const writes = all.filter(({ file }) => file.split('/').at(-1) === name);
  // Whether the interpreter could simulate the whole command.
  const isKnown = exits !== undefined;
  must(!isKnown || writes.length > 0, `"${commandLine(writer)}" does not write ${name}.`);
  const file = writes.at(-1)?.file;
  // The interpreter stops at cp or mv, which may put the file into the volume.
  const isCopied = !isKnown && /\b(cp|mv)\b/.test(commandLine(writer));
  if (file && !isCopied) {
    const path = cleanPath(file.startsWith('/') ? file : `${writer.workingDir ?? ''}/${file}`);
    sharedVolume(pod, writer, path, nginx, `${site}/${name}`);
  }
  return { writer, writes, isKnown };
}

/** The template is judged before the rollout, which a mistake in it would stall. */
async function storefront(look: Look) {
  const pod = (await read(look, 'Deployment', 'storefront')).spec.template.spec!;
  const nginx = pod.containers.find((each) => hasImage(each, 'nginx'));
  must(nginx, 'The storefront has no app container with the image nginx.');
  const { initContainers = [], containers } = pod;
  const everyContainer = [...initContainers, ...containers];
  const { writer, writes, isKnown } = writerOf(pod, nginx, 'index.html', everyContainer);
  must(
    initContainers.includes(writer) && !isSidecar(writer),
    `nginx does not wait until the container ${writer.name} has finished.`,
  );
  const page = isKnown ? writes.map(({ content }) => content).join('') : JSON.stringify(writer);
  must(page.includes(greeting), `What the container ${writer.name} writes does not contain "${greeting}".`);
  await canFinish(look, labelsOf('storefront'));
  return { pod, nginx, others: everyContainer.filter((each) => each !== writer) };
}

/** A pod of a component, and its httpd and BusyBox containers. */
async function catalogPod(look: Look, name: string, component: string) {
  const pod = await read(look, 'Pod', name);
  hasLabels(`The manifest of ${name}`, pod, component);
  const { initContainers = [], containers } = pod.spec;
  const [httpd, busybox] = ['httpd', 'busybox'].map((image) =>
    [...containers, ...initContainers].find((each) => hasImage(each, image)),
  );
  must(httpd && busybox, `The pod ${name} has no container with the image ${httpd ? 'busybox' : 'httpd'}.`);
  const line = commandLine(httpd);
  must(!line || line.includes('httpd'), `The container ${httpd.name} runs "${line}" instead of httpd.`);
  return { pod, httpd, busybox };
}

export const checks: Record<string, Check> = {
  page: goal(async (look) => {
    await storefront(look);
    await serves(look, (await deployed(look, 'storefront', 2)).pods, '/', greeting);
  }),

  stock: goal(async (look) => {
    const { pod, nginx, others } = await storefront(look);
    const { writer, writes, isKnown } = writerOf(pod, nginx, 'stock.txt', others);
    must(pod.initContainers?.includes(writer), `Nothing orders the start and stop of ${writer.name} and nginx.`);
    must(isSidecar(writer), `nginx waits until the container ${writer.name} has finished.`);
    keepsRunning(writer);
    const line = commandLine(writer);
    must(/\bdate\b/.test(line), `The container ${writer.name} does not run date.`);
    must(
      isKnown ? writes.length > 1 : loopKeyword.test(line),
      `The container ${writer.name} writes stock.txt only once.`,
    );
    must(
      !isKnown || writes.some(({ content }) => timeOfDay.test(content)),
      'stock.txt does not get the output of date.',
    );
    const { pods } = await deployed(look, 'storefront', 2);
    staysUp(look, pods, writer.name);
    await serves(look, pods, '/', greeting);
    await serves(look, pods, '/stock.txt');
  }),

  debug: goal(async (look) => {
    const { pod, httpd, busybox } = await catalogPod(look, 'catalog-debug', 'debug');
    must(!pod.spec.hostPID, "The containers of catalog-debug see the node's processes.");
    must(pod.spec.shareProcessNamespace, `The container ${busybox.name} sees only its own processes.`);
    sameQuantity(`The memory limit of the container ${busybox.name}`, busybox.resources?.limits?.memory, '32Mi');
    keepsRunning(busybox);
    for (const { name } of [httpd, busybox]) staysUp(look, [pod], name);
  }),

  test: goal(async (look) => {
    const { pod, httpd, busybox } = await catalogPod(look, 'catalog-test', 'test');
    const { containers, restartPolicy } = pod.spec;
    must(!containers.includes(httpd), `The pod cannot finish while its app container ${httpd.name} runs.`);
    must(isSidecar(httpd), `The container ${busybox.name} waits until ${httpd.name} has finished.`);
    must(containers.includes(busybox), `The container ${busybox.name} is not an app container.`);
    const policy = busybox.restartPolicy ?? restartPolicy;
    must(
      policy === 'OnFailure' || (policy === 'Never' && busybox.restartPolicyRules?.length),
      `The restart policy of the container ${busybox.name} is ${policy}.`,
    );
    const line = commandLine(busybox);
    const words = argvOf(busybox);
    const withWgetAs = (program: 'true' | 'false') =>
      effectsOf({ ...busybox, command: words.map((word) => word.replace(/\bwget\b/g, program)), args: [] });
    must(wgetToStdout.test(line), `"${line}" does not print a page with wget.`);
    isWellSplit(busybox);
    must(withWgetAs('false').code !== 0, `"${line}" succeeds even if the request fails.`);
    must(withWgetAs('true').exits !== false, `"${line}" does not finish.`);
    if (isHollow(look)) {
      must(ownHomePage.test(line), `"${line}" does not request the home page of the pod's own server.`);
      return;
    }
    must(pod.status?.phase === 'Succeeded', `The pod catalog-test is ${pod.status?.phase}.`);
    const log = await logOf(look, 'catalog-test', busybox.name);
    must(log.includes('It works'), `The log of the container ${busybox.name} does not contain the home page of httpd.`);
  }),
};
