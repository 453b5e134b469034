// The part of dagre that layout.ts uses. Debian's package has no types.
declare module 'dagre' {
  interface Point {
    x: number;
    y: number;
  }

  export namespace graphlib {
    class Graph {
      setGraph(options: { rankdir: 'LR'; nodesep: number; edgesep: number; ranksep: number }): this;
      setNode(id: string, size: { width: number; height: number }): this;
      setEdge(from: string, to: string, label: object): this;
      node(id: string): Point;
      edge(from: string, to: string): { points: Point[] };
      graph(): { width: number; height: number };
    }
  }

  export function layout(graph: graphlib.Graph): void;
}
