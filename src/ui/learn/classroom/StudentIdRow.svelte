<!-- One student's ID, with what is wrong with it and the roster's suggestions. -->
<script lang="ts">
  import type { RosterEntry } from '../../../lessons/progress/lms/roster.ts';
  import Icon from '../../common/Icon.svelte';

  interface Props {
    label: string;
    files: readonly string[];
    warnings: readonly string[];
    id: string;
    issue: string;
    /** Whose ID this is, according to the roster. */
    rosterName: string | undefined;
    candidates: readonly RosterEntry[];
    onassign: (id: string) => void;
  }
  let { label, files, warnings, id, issue, rosterName, candidates, onassign }: Props = $props();
  const statusId = $props.id();
  let field: HTMLInputElement;

  function accept(candidate: RosterEntry) {
    onassign(candidate.id);
    // The button disappears.
    field.focus();
  }
</script>

<tr>
  <th scope="row" translate="no"><bdi>{label}</bdi></th>
  <td>
    <input
      class="field"
      translate="no"
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      aria-label="ID of {label}"
      aria-describedby={statusId}
      value={id}
      oninput={() => onassign(field.value)}
      bind:this={field}
    />
  </td>
  <td class="status">
    <p id={statusId}>
      {#if issue}<span class="issue"><Icon name="warning" size={12} /> {issue}</span>{/if}
      {#if rosterName}<span class="text-muted">In the roster: <span translate="no">{rosterName}</span></span>{/if}
    </p>
    {#each warnings as warning (warning)}<p class="issue"><Icon name="warning" size={12} /> {warning}</p>{/each}
    {#each files as file, at (at)}<p class="text-muted">From <span translate="no">{file}</span></p>{/each}
    {#each candidates as candidate (candidate)}
      <button type="button" class="link-btn" onclick={() => accept(candidate)}>
        Use <span translate="no"><bdi>{candidate.name}</bdi> ({candidate.id})</span>
      </button>
    {/each}
  </td>
</tr>

<style>
  tr {
    border-top: 1px solid var(--line);
  }

  th,
  td {
    padding: 3px 8px;
    text-align: left;
    vertical-align: baseline;
    overflow-wrap: anywhere;
  }

  th {
    width: 28%;
    font-weight: 600;
  }

  input {
    width: 26ch;
    max-width: 100%;
  }

  .status {
    width: 46%;
  }

  .issue :global(svg) {
    display: inline;
    vertical-align: -1px;
  }

  .link-btn {
    display: block;
    min-height: 24px;
    text-align: left;
  }

  @media (max-width: 600px) {
    th,
    td,
    .status {
      display: block;
      width: auto;
    }
  }
</style>
