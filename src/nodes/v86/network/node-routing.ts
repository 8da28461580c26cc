// Implements NodeRouting with the node's own iproute2.

import type { NodeRoute, NodeRouting } from '../../../kubernetes/cri/node-routing.ts';
import type { Agent } from '../../machine/agent.ts';

/** From `ip -details -json address`. */
interface Link {
  ifname?: string;
  address: string;
  linkinfo: { info_data: { id: number; port: number; local?: string } };
  addr_info: { family: string; local?: string }[];
}

const decoder = new TextDecoder();

/** /proc/net/route has addresses in little-endian hexadecimal. */
const octets = (hex = '') => (hex.match(/../g) ?? []).map((byte) => Number.parseInt(byte, 16)).reverse();
const routeColumn = { destination: 1, gateway: 2, mask: 7 };
const countOneBits = (byte: number) => byte.toString(2).replaceAll('0', '').length;

/** Stops changing anything once `signal` aborts. */
export function nodeRouting(agent: Agent, signal: AbortSignal): NodeRouting {
  async function run(...command: (string | number)[]): Promise<string> {
    signal.throwIfAborted();
    const { exitCode, stdout, stderr } = await agent.run({
      command: command.map(String),
      env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
    });
    if (exitCode !== 0) {
      const message = decoder.decode(stderr).trim();
      throw new Error(message.replace(/^(Error|RTNETLINK answers): /, ''));
    }
    return decoder.decode(stdout);
  }

  return {
    async routes() {
      const [table] = await agent.read(['/proc/net/route']);
      const [, ...lines] = decoder.decode(table).trim().split('\n');
      return lines.map((line): NodeRoute => {
        const columns = line.split(/\s+/);
        const network = octets(columns[routeColumn.destination]).join('.');
        const prefixLength = octets(columns[routeColumn.mask]).reduce((sum, byte) => sum + countOneBits(byte), 0);
        const gateway = columns[routeColumn.gateway];
        const via = gateway === '00000000' ? '' : octets(gateway).join('.');
        return { destination: `${network}/${prefixLength}`, via };
      });
    },
    async replaceRoute({ destination, via, tunnel }) {
      if (!tunnel) {
        await run('ip', 'route', 'replace', destination, 'via', via, 'dev', 'eth0');
        return;
      }
      const { device, mac, remote } = tunnel;
      await run('ip', 'neighbour', 'replace', via, 'lladdr', mac, 'dev', device, 'nud', 'permanent');
      await run('bridge', 'fdb', 'replace', mac, 'dev', device, 'dst', remote, 'self', 'permanent');
      await run('ip', 'route', 'replace', destination, 'via', via, 'dev', device, 'onlink');
    },
    async deleteRoute({ destination, via, tunnel }) {
      const commands = [['ip', 'route', 'delete', destination, 'via', via]];
      if (tunnel)
        commands.push(
          ['ip', 'neighbour', 'delete', via, 'dev', tunnel.device],
          ['bridge', 'fdb', 'delete', tunnel.mac, 'dev', tunnel.device, 'self'],
        );
      for (const command of commands) await run(...command).catch(() => {}); // any of them may be gone already
    },
    async setVxlanDevice(prefix, device) {
      const links: Link[] = JSON.parse(await run('ip', '-details', '-json', 'address', 'show', 'type', 'vxlan'));
      let exists = false;
      for (const link of links) {
        if (!link.ifname?.startsWith(prefix)) continue;
        const { id, port, local } = link.linkinfo.info_data;
        const address = link.addr_info.find(({ family }) => family === 'inet')?.local;
        const wanted = device && [device.name, device.vni, device.port, device.local, device.mac, device.address];
        if ([link.ifname, id, port, local, link.address, address].join() === wanted?.join()) exists = true;
        else await run('ip', 'link', 'delete', link.ifname);
      }
      if (!device) return;
      const { name, vni, port, local, mac, address, mtu } = device;
      const options = ['id', vni, 'local', local, 'dev', 'eth0', 'dstport', port, 'nolearning'];
      if (!exists) await run('ip', 'link', 'add', name, 'address', mac, 'type', 'vxlan', ...options);
      await agent.batch(['address', name, `${address}/32`]);
      await run('ip', 'link', 'set', name, 'mtu', mtu, 'up');
    },
  };
}
