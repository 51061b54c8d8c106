/** Reads what a Linux executable needs from its host. The layout is that of 64-bit, little-endian files in elf(5). */

/** Returns bytes of a file; zeros beyond its end. */
export type ReadAt = (offset: number, length: number) => Uint8Array;

/** `architecture` is in the words of `uname -m`, and undefined for one that has no release. */
export type Elf = { readonly architecture: string | undefined; readonly libraries: readonly string[] };

const ARCHITECTURES: Readonly<Record<number, string>> = { 62: "x86_64", 183: "aarch64" };
const HEADER = { bytes: 64, machine: 18, segmentsOffset: 32, segmentCount: 56 } as const;
const SEGMENT = { bytes: 56, offset: 8, address: 16, size: 32 } as const;
const [PT_LOAD, PT_DYNAMIC] = [1, 2];
const [DT_NEEDED, DT_STRTAB] = [1, 5];
const ENTRY_BYTES = 16;
const ENTRIES_MAX = 256;
const NAME_BYTES_MAX = 256;

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);
const wordAt = (view: DataView, offset: number): number => Number(view.getBigUint64(offset, true));

/** Returns undefined for a file of another format, such as a script. */
export function parseElf(read: ReadAt): Elf | undefined {
  if (String.fromCharCode(...read(0, 4)) !== "\x7fELF") return undefined;
  const header = viewOf(read(0, HEADER.bytes));
  const architecture = ARCHITECTURES[header.getUint16(HEADER.machine, true)];
  return { architecture, libraries: architecture === undefined ? [] : neededLibraries(read, header) };
}

function neededLibraries(read: ReadAt, header: DataView): string[] {
  const segments = Array.from({ length: header.getUint16(HEADER.segmentCount, true) }, (_, index) => {
    const view = viewOf(read(wordAt(header, HEADER.segmentsOffset) + index * SEGMENT.bytes, SEGMENT.bytes));
    return {
      type: view.getUint32(0, true),
      offset: wordAt(view, SEGMENT.offset),
      address: wordAt(view, SEGMENT.address),
      size: wordAt(view, SEGMENT.size),
    };
  });
  const dynamic = segments.find(({ type }) => type === PT_DYNAMIC);
  if (dynamic === undefined) return [];
  const entries = Array.from({ length: Math.min(dynamic.size / ENTRY_BYTES, ENTRIES_MAX) }, (_, index) => {
    const view = viewOf(read(dynamic.offset + index * ENTRY_BYTES, ENTRY_BYTES));
    return { tag: wordAt(view, 0), value: wordAt(view, 8) };
  });
  // The table of names is given by its address in memory.
  const names = entries.find(({ tag }) => tag === DT_STRTAB)?.value ?? -1;
  const holder = segments.find(
    ({ type, address, size }) => type === PT_LOAD && address <= names && names < address + size,
  );
  if (holder === undefined) return [];
  return entries
    .filter(({ tag }) => tag === DT_NEEDED)
    .map(({ value }) => read(holder.offset + names - holder.address + value, NAME_BYTES_MAX))
    .map((bytes) => String.fromCharCode(...bytes.subarray(0, bytes.indexOf(0))));
}
