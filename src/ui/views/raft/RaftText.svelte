<!-- The Raft view as text, with the same actions. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import NamedText from '../../common/NamedText.svelte';
  import type { Column } from './columns.ts';
  import { entryText, memberText, messageText, quorumText } from './describe.ts';
  import { type Frame, type Member, termAt } from './frame.ts';
  import type { RaftSession } from './session.svelte.ts';

  interface Props {
    frame: Frame;
    columns: Column[];
    session: RaftSession;
    disabled: boolean;
    actions: Snippet<[Member]>;
    showRange: (last: number) => void;
  }
  let { frame, columns, session, disabled, actions, showRange }: Props = $props();

  function cellText(member: Member, index: number): string {
    const term = termAt(member, index);
    const lost = member.replaced?.entries.find((entry) => entry.index === index);
    const replaced = lost ? `; replaced ${entryText(lost)} of term ${lost.term}` : '';
    if (!term) return (index > member.lastIndex ? 'none' : 'in a snapshot') + replaced;
    const status = index > member.commit ? 'uncommitted' : 'committed';
    return `term ${term}, ${status}: ${entryText(session.history.summaryOf(index, term))}${replaced}`;
  }
</script>

<div class="scroll fill-height">
  <p>{quorumText(frame)}</p>
  <ul aria-label="Members">
    {#each frame.members as member (member.name)}
      <li class="hstack">
        <NamedText text={memberText(frame, member)} />{@render actions(member)}
      </li>
    {/each}
  </ul>
  <ol aria-label="Messages in flight">
    {#each frame.messages as message (message.serial)}
      {const text = $derived(messageText(message))}
      <li class="hstack">
        <NamedText {text} />
        <button
          type="button"
          class="btn"
          aria-label="Deliver {text}"
          {disabled}
          onclick={() => session.deliver(message.serial)}
        >
          Deliver
        </button>
        <button
          type="button"
          class="btn"
          aria-label="Drop {text}"
          {disabled}
          onclick={() => session.drop(message.serial)}
        >
          Drop
        </button>
      </li>
    {/each}
  </ol>
  <table aria-label="Logs, newest entry first">
    <thead>
      <tr>
        <th scope="col">Index</th>{#each frame.members as { name } (name)}<th scope="col" translate="no">
            {name}
          </th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each columns.toReversed() as { index, from }, i (i)}
        <tr>
          {#if from}
            <td colspan={frame.members.length + 1}>
              <button type="button" class="btn quiet" onclick={() => showRange(index)}>
                Show entries {from} to {index}
              </button>
            </td>
          {:else}
            <th scope="row">{index}</th>
            {#each frame.members as member (member.name)}<td><NamedText text={cellText(member, index)} /></td>{/each}
          {/if}
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  div {
    padding: 4px 12px;
  }

  li {
    flex-wrap: wrap;
    gap: 2px 8px;
    margin-bottom: 4px;
  }

  table {
    border-collapse: collapse;
    text-align: left;
  }

  th,
  td {
    padding: 2px 12px 2px 0;
    border-top: 1px solid var(--line-2);
  }

  td {
    overflow-wrap: anywhere;
  }
</style>
