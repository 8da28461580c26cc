// A real capture on the racks preset: `trace client http://web.default -o json`.

import captured from './across-racks.json' with { type: 'json' };
import type { PacketPath } from './model.ts';
import { encodePcap } from './pcap.ts';

export const examplePath: PacketPath = { ...(captured as Omit<PacketPath, 'pcap'>), pcap: encodePcap([]) };
