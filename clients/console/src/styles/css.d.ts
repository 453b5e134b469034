// esbuild bundles the imported style sheets, and reports any that is missing. They export nothing.
declare module '*.css' {}
