import { parseCertificate } from '../../../src/cluster/kubeadm-files/certificates.ts';
import { beforeRestores, etcdDataDirectory, nodeFile, snapshotAt } from '../../_helpers/control-plane.ts';
import { criterion, must, same, saved } from '../../_helpers/criteria.ts';

/** A label before the number, such as `"revision": `. */
const revisionLabel = /^"?revision"?[\s:=]*/i;
const absolutePath = /\/[\w./-]*\w/g;
const isoDate = /\d{4}-\d\d-\d\d/g;

export const checks = {
  snapshot: criterion(async (look, { ns, file }) => {
    const snapshot = await snapshotAt(look, `/opt/${ns}/${file}`);
    must(snapshot.includes(`/registry/namespaces/${ns}`), `The snapshot does not contain the namespace ${ns}.`);
    same("etcd's data directory on the node", await etcdDataDirectory(look), '/var/lib/etcd');
  }),
  revision: criterion(async (look, { ns, file }) => {
    const revision = /"currentRevision":(\d+)/.exec(await snapshotAt(look, `/opt/${ns}/${file}`))?.[1];
    same('The revision in revision.txt', (await saved(look, 'revision.txt')).replace(revisionLabel, ''), revision);
  }),
  certificate: criterion(async (look, values) => {
    const path = `/etc/kubernetes/pki/${values['certificate.path']}`;
    // Restoring the control plane reissues the certificate, perhaps after the candidate read it.
    const versions = [
      await nodeFile(look, 'controlplane', path),
      ...(await beforeRestores(look, `pki/${values['certificate.path']}`)),
    ];
    const expiries = versions.map((pem) => parseCertificate(pem)?.notAfter.toISOString().slice(0, 'YYYY-MM-DD'.length));
    const text = await saved(look, 'certificate.txt');
    same('The path in certificate.txt', text.match(absolutePath)?.join(', '), path);
    const date = text.match(isoDate)?.join(', ');
    same('The date in certificate.txt', date, expiries.find((each) => each === date) ?? expiries[0]);
  }),
};
