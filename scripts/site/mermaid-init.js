// Replaces the script of mdbook-mermaid. Diagrams keep their light background in every theme.
window.mermaid.initialize({startOnLoad: true, sequence: {mirrorActors: false}});
