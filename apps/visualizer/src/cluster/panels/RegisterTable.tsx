import type { ComponentChildren, JSX } from "preact";

interface RegisterTableProps {
  readonly label: string;
  readonly columns: readonly string[];
  /** The rows. */
  readonly children: ComponentChildren;
}

/** A table of what nodes have on their disks. */
export function RegisterTable({ label, columns, children }: RegisterTableProps): JSX.Element {
  return (
    <table class="registers" aria-label={label}>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}
