import type { JSX } from "preact";
import { Button } from "../../ui/controls.tsx";
import type { PageState } from "../state.ts";
import type { ProposedCommand } from "../membership-commands.ts";

interface CommandButtonProps {
  readonly label: string;
  readonly proposed: ProposedCommand;
  readonly execute: PageState["controller"]["execute"];
}

/** A command button that shows the reason when the command is unavailable. */
export function CommandButton({ label, proposed, execute }: CommandButtonProps): JSX.Element {
  const reason = proposed.kind === "refused" ? proposed.why : undefined;
  return (
    <Button
      label={label}
      reason={reason}
      onPress={() => void (proposed.kind === "command" && execute(proposed.command))}
    />
  );
}
