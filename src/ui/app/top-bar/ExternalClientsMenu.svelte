<!-- Lists the clients connected through the bridge, and disconnects them. Shown while the bridge is open. -->
<script lang="ts">
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { BridgeClient, ClusterBridge } from '../../../cluster/cluster.ts';
  import { currentSandbox, isForeign } from '../../../cluster/storage/index.ts';
  import Icon from '../../common/Icon.svelte';
  import Menu, { type MenuItem } from '../../common/Menu.svelte';
  import { useFeatures } from '../../state/features.ts';

  const { connection } = useFeatures();
  let open = $state(false);
  let clients = $state.raw<readonly BridgeClient[]>([]);
  let context = $state.raw<ClusterBridge['context']>();
  let engines = $state.raw<readonly string[]>([]);
  let removable = $state<string>();
  /** Why a host could not be removed. */
  let problem = $state<string>();

  $effect(() => {
    const { bridge, dockerLink } = connection.cluster ?? {};
    const update = () => {
      open = bridge?.open ?? dockerLink?.state === 'connected';
      clients = (bridge ?? dockerLink)?.visitors ?? [];
      context = bridge?.context;
      engines = bridge?.engines ?? [];
      removable = bridge?.removable;
    };
    update();
    return (bridge ?? dockerLink)?.subscribe(update);
  });

  async function remove(): Promise<void> {
    const anyway = problem !== undefined;
    problem = await connection.cluster?.bridge?.removeEngine(anyway).then(() => undefined, messageOf);
  }

  const name = $derived.by(() => {
    if (clients.length === 0) return 'kubectl';
    return clients.length === 1 ? clients[0]?.program : `${clients.length} clients`;
  });

  const foreignPods = isForeign(currentSandbox)
    ? '. Pods from someone else will run on it, with its network access'
    : '';

  const infoItem = (label: string, note: string): MenuItem => ({ label, note, disabled: true, action: () => {} });

  function menuItems(): MenuItem[] {
    const items: MenuItem[] = clients.map(({ program }) => ({
      ...infoItem(program, 'Connected as cluster administrator'),
      verbatim: true,
    }));
    if (connection.cluster?.dockerLink)
      return [
        ...items,
        infoItem('Your local kubectl can connect to this cluster', 'Run the export command that drydock up printed'),
      ];
    if (!context?.isHere)
      items.push({
        label: 'Use my kubectl here',
        note: context ? `It now uses the sandbox “${context.title}”` : 'It has no sandbox yet',
        action: () => connection.cluster?.bridge?.takeContext(),
      });
    else if (clients.length === 0)
      items.push(
        infoItem('Your local kubectl can connect to this cluster', 'See the output of drydock for instructions'),
      );
    for (const engine of engines)
      items.push({
        label: 'Add a Docker host',
        note: connection.cluster?.config.racks
          ? 'Not possible in a cluster with racks'
          : `Adds the Docker Engine at ${engine} as a node${foreignPods}`,
        disabled: connection.cluster?.config.racks !== undefined,
        action: () => connection.cluster?.bridge?.addEngine(engine),
      });
    if (removable)
      items.push({
        label: problem ? `Remove ${removable} anyway` : `Remove ${removable}`,
        note: problem
          ? `Its containers will be left on the host: ${problem}`
          : 'Also removes its pods from the Docker host',
        action: remove,
      });
    items.push({
      label: 'Disconnect',
      note: 'To reconnect, open the URL that drydock prints',
      action: () => connection.cluster?.bridge?.cut(),
    });
    return items;
  }
</script>

{#if open}
  <Menu
    label="External clients"
    value={clients.length === 0 ? 'none yet for kubectl' : name}
    class="control"
    items={menuItems()}
  >
    <Icon name="terminal" /><span class="wide" translate={clients.length > 1 ? undefined : 'no'}>{name}</span>
  </Menu>
{/if}
