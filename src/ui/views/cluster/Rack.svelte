<!-- A rack: its nodes, their cables to its switch, and the switch's uplink to the router. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from '../../common/Icon.svelte';
  import Menu from '../../common/Menu.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { RackView } from '../../state/racks.ts';
  import type { Geometry } from './geometry.svelte.ts';

  let { rack, card, geometry }: { rack: RackView; card: Snippet<[string]>; geometry: Geometry } = $props();
  const { connection, faults } = useFeatures();
  const maxColumns = 3;
  const { name, isOff, isCut } = $derived(rack);
  const zone = $derived(rack.zone === name ? '' : rack.zone);

  const items = $derived.by(() => {
    const { cluster, readOnly, past } = connection;
    const disabled = readOnly || past !== undefined;
    const whyNotAdd = cluster?.nodePool?.whyNot('add', rack.name);
    return [
      {
        label: isOff ? 'Power on' : 'Power off',
        note: 'All nodes of the rack',
        disabled: disabled || rack.nodes.length === 0,
        action: () => cluster?.faults[isOff ? 'start' : 'kill'](name),
      },
      {
        label: isCut ? 'Reconnect' : 'Cut off',
        note: 'The link from its switch to the router',
        disabled,
        action: () => faults.setCut(name, !isCut),
      },
      {
        label: 'Add a node',
        note: whyNotAdd ?? `In ${rack.subnet}`,
        separated: true,
        disabled: disabled || whyNotAdd !== undefined,
        action: () => void cluster?.nodePool?.add({ rack: name }),
      },
    ];
  });
</script>

<section
  class={['vstack', { off: isOff, cut: isCut }]}
  style:--columns={Math.min(maxColumns, rack.nodes.length) || 1}
  aria-label="Rack {name}"
>
  <div class="frame vstack">
    <div class="nodes">
      {#each rack.nodes as node (node.name)}
        <div class="node">
          {@render card(node.name)}
          <p class="cable">
            <code translate="no" {@attach geometry.anchor(`label cable ${node.name}`)}>{node.ip}</code>
          </p>
        </div>
      {:else}
        <p class="text-muted">No nodes</p>
      {/each}
    </div>
    <p class="switch">
      <span {@attach geometry.anchor(`label switch ${name}`)}>
        <strong>Switch</strong> <code translate="no">{rack.subnet}</code>
      </span>
    </p>
  </div>
  <footer>
    <span class="name" {@attach geometry.anchor(`label rack ${name}`)}>
      <Menu label="Rack {name} {zone}" class="rack-menu" align="left" {items}>
        <strong translate="no">{name}</strong> <span class="zone" translate="no">{zone}</span><Icon
          name="down"
          size={11}
        />
      </Menu>
    </span>
    <p class="cable">
      <span {@attach geometry.anchor(`label uplink ${name}`)}>
        {#if isOff || isCut}<em>{isOff ? 'powered off' : 'cut off'}</em>{:else}<code translate="no">
            {rack.gateway}
          </code>{/if}
      </span>
    </p>
  </footer>
</section>

<style>
  section {
    flex: var(--columns) 1 0;
    min-width: 190px;
  }

  .frame {
    flex: 1;
    padding: 0 4px 5px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: color-mix(in srgb, var(--ink) 4%, transparent);
  }

  .off .frame,
  .cut .frame {
    border: 1px dashed var(--failed);
  }

  .nodes {
    flex: 1;
    display: grid;
    grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    gap: 0 4px;
  }

  .nodes > p {
    place-self: center;
  }

  .node {
    display: grid;
    grid-template: 1fr auto / minmax(0, 1fr);
  }

  .node :global(.head) {
    background: none;
  }

  code {
    padding: 0;
    background: none;
    font: var(--t-xs) var(--mono);
    color: var(--ink-2);
  }

  .cable {
    margin-left: calc(50% - 1px);
    padding-left: 5px;
    border-left: 2px solid var(--cable);
    line-height: 14px;
    white-space: nowrap;
  }

  .switch {
    margin: 0 8px;
    border: 1.5px solid var(--cable);
    border-radius: var(--r-s);
    background: var(--surface);
    font-size: var(--t-s);
    line-height: 17px;
    text-align: center;
    white-space: nowrap;
  }

  footer {
    position: relative;
  }

  footer .cable {
    margin-top: -6px;
    padding-top: 6px;
    line-height: 24px;
  }

  .cut footer .cable {
    border-left: 2px dotted var(--failed);
  }

  em {
    color: var(--failed);
    font-size: var(--t-s);
    font-style: normal;
    font-weight: 600;
  }

  .name {
    position: absolute;
    max-width: calc(50% - 4px);
  }

  .name :global(.rack-menu) {
    display: flex;
    align-items: center;
    gap: 5px;
    max-width: 100%;
    height: 24px;
    padding: 0 2px;
    font-size: var(--t-s);
    white-space: nowrap;
  }

  /* Below the button, the pane would clip it. */
  .name :global([role='menu']) {
    top: auto;
    bottom: 100%;
  }

  .name strong,
  .zone {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .zone {
    flex-shrink: 100;
    color: var(--ink-2);
  }

  /* Stacked racks reach the router along a line on their left. */
  @container (max-width: 520px) {
    section {
      position: relative;
      flex: none;
      margin-left: 14px;
      padding-left: 10px;
    }

    section::before {
      content: '';
      position: absolute;
      inset: 0 auto 0 0;
      border-left: 2px solid var(--cable);
    }

    section:first-child::before {
      top: auto;
      height: 50px;
    }

    section::after {
      content: '';
      position: absolute;
      bottom: 48px;
      left: 0;
      width: 23px;
      border-top: 2px solid var(--cable);
    }

    .cut::after {
      border-top: 2px dotted var(--failed);
    }

    .nodes {
      grid-template-columns: repeat(min(2, var(--columns)), minmax(0, 1fr));
    }

    footer .cable,
    .cut footer .cable {
      height: 38px;
      border: 0;
      text-align: right;
    }

    footer code::before {
      content: 'gateway ';
    }
  }
</style>
