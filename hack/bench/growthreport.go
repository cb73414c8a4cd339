// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"image/color"
	"math"
	"os"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// values are those of a curve, for each count.
func (g *growthRun) values(contender string, c curve, counts []int) (out plotter.XYs) {
	for _, n := range counts {
		out = append(out, plotter.XY{X: float64(n), Y: g.measured[contender][point{c.at(n), c.figure}] * c.scale})
	}
	return out
}

// table has the figures by number of objects, and after that those by number of watches.
func (g *growthRun) table() string {
	return g.rows("Objects", byObjects(), g.objects) + "\n" + g.rows("Watches", byWatchers(), g.watchers) + "\n" + explain(byObjects()) + explain(byWatchers())
}

func (g *growthRun) rows(of string, curves []curve, counts []int) string {
	header := []string{of}
	for _, n := range counts {
		header = append(header, strconv.Itoa(n))
	}
	rows := [][]string{append(header, "Marginal cost"), nil}
	for _, c := range curves {
		rows = append(rows, append([]string{"**" + c.name + ", " + c.unit + "**"}, make([]string, len(counts)+1)...))
		for _, contender := range g.contenders {
			row, values := []string{contender.name}, g.values(contender.name, c, counts)
			for _, value := range values {
				row = append(row, digits(value.Y))
			}
			rows = append(rows, append(row, c.slopeOf(values)))
		}
	}
	return markdown(rows)
}

// slopeOf says in words what one more costs, on average between the fewest and the most.
func (c curve) slopeOf(values plotter.XYs) string {
	first, last := values[0], values[len(values)-1]
	// So much is chance.
	const hardly = 1.2
	if last.X == first.X || last.Y < first.Y*hardly {
		return "negligible"
	}
	return digits((last.Y-first.Y)/(last.X-first.X)*c.slopeScale) + " " + c.slope
}

func explain(curves []curve) (text string) {
	for _, c := range curves {
		text += fmt.Sprintf("- **%s**: %s\n", c.name, c.what)
	}
	return text
}

// draw writes the picture as SVG.
func (g *growthRun) draw(path string) (err error) {
	picture := vgsvg.New(26*vg.Centimeter, 13*vg.Centimeter)
	if err := g.paint(draw.New(picture)); err != nil {
		return err
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	_, err = picture.WriteTo(file)
	return err
}

// paint has a panel for each curve, and who is who in the place that is left. The background is painted, so that all can be read on a
// dark page.
func (g *growthRun) paint(canvas draw.Canvas) error {
	const columns, rows = 4, 2
	canvas.SetColor(color.White)
	canvas.Fill(canvas.Path())
	legend := plot.NewLegend()
	legend.TextStyle.Font, legend.Top, legend.Left = sans(11), true, true
	panels := make([][]*plot.Plot, rows)
	for y := range panels {
		panels[y] = make([]*plot.Plot, columns)
	}
	for i, c := range append(byObjects(), byWatchers()...) {
		counts, of := g.objects, "objects"
		if i >= len(byObjects()) {
			counts, of = g.watchers, "watches"
		}
		panel, lines, err := g.panel(c, counts, of)
		if err != nil {
			return err
		}
		panels[i/columns][i%columns] = panel
		for j, line := range lines {
			if i == 0 {
				legend.Add(g.contenders[j].name, line...)
			}
		}
	}
	const gap = 4 * vg.Millimeter
	tiles := draw.Tiles{Rows: rows, Cols: columns, PadX: gap, PadY: gap, PadTop: gap, PadBottom: gap, PadLeft: gap, PadRight: gap}
	for y, row := range plot.Align(panels, tiles, canvas) {
		for x, place := range row {
			if panels[y][x] != nil {
				panels[y][x].Draw(place)
			}
		}
	}
	legend.Draw(tiles.At(canvas, columns-1, rows-1))
	return nil
}

// panel has a line for each contender, which are returned for the legend. Both axes are logarithmic.
func (g *growthRun) panel(c curve, counts []int, of string) (*plot.Plot, [][]plot.Thumbnailer, error) {
	p := plot.New()
	p.Title.Text, p.X.Label.Text = c.name+", "+c.unit, of
	p.Title.TextStyle.Font, p.X.Label.TextStyle.Font, p.X.Tick.Label.Font, p.Y.Tick.Label.Font = sans(10), sans(9), sans(8), sans(8)
	p.X.Scale, p.Y.Scale = plot.LogScale{}, plot.LogScale{}
	p.X.Tick.Marker, p.Y.Tick.Marker = plot.LogTicks{Prec: -1}, plot.LogTicks{Prec: -1}
	p.Add(plotter.NewGrid())
	var lines [][]plot.Thumbnailer
	for i, contender := range g.contenders {
		values := g.values(contender.name, c, counts)
		for j := range values {
			values[j].Y = max(values[j].Y, 1e-3) // there is no logarithm of 0, which the clock of CPU time may show
		}
		line, points, err := plotter.NewLinePoints(values)
		if err != nil {
			return nil, nil, err
		}
		line.Color = []color.Color{color.RGBA{R: 0xd5, G: 0x5e, A: 0xff}, color.RGBA{G: 0x72, B: 0xb2, A: 0xff}}[i]
		line.Width = vg.Points(1.5)
		points.Color, points.Shape = line.Color, []draw.GlyphDrawer{draw.BoxGlyph{}, draw.CircleGlyph{}}[i]
		p.Add(line, points)
		lines = append(lines, []plot.Thumbnailer{line, points})
	}
	// Whole decades, and one at least, so that each axis has two numbers.
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Min = math.Pow(10, math.Floor(math.Log10(axis.Min)))
		axis.Max = max(math.Pow(10, math.Ceil(math.Log10(axis.Max))), 10*axis.Min)
	}
	return p, lines, nil
}

func sans(size float64) font.Font {
	return font.Font{Typeface: "Liberation", Variant: "Sans", Size: vg.Points(size)}
}
